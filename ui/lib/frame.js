// Whatever changes calls redraw(). The page is drawn once for each frame of the browser, and not at all while it is hidden.

let draw = () => {};
let asked = false;

/** @param {() => void} drawPage */
export function onFrame(drawPage) {
  draw = drawPage;
}

export function redraw() {
  if (asked) return;
  asked = true;
  requestAnimationFrame(() => {
    asked = false;
    draw();
  });
}
