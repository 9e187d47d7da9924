# Creates the Debian systems that `machine` boots. They are kept in build/deploy, and tests never change them.
[ "$(id -u)" -eq 0 ] || { echo "$0: needs root, for namespaces" >&2; exit 1; }
scripts/install-deps --deploy

# Prints the path of a system with systemd and these packages.
debian_root() { # SUITE PACKAGE...
  local root
  root=$PWD/build/deploy/$1-$(sha256sum <<<"$*" | cut -c 1-12)
  if [ ! -d "$root" ]; then
    install --directory --mode 0700 build/deploy
    rm -rf "$root.part"
    unshare --mount --pid --fork --kill-child --mount-proc mmdebstrap --quiet --variant=apt --dpkgopt=force-unsafe-io \
      --include="systemd dbus ${*:2}" "$1" "$root.part" "deb http://deb.debian.org/debian $1 main" >&2 || return
    mv "$root.part" "$root"
  fi
  echo "$root"
}

# Prints the path of a Debian 12 with the libraries that the Dockerfile names, because a machine cannot download them.
runtime_root() { # [PACKAGE...]
  local libraries
  mapfile -t libraries < <(sed -n '/^FROM $DEBIAN$/,/rm -rf/p' Dockerfile | grep -oP '[ +]\Klib[\w.+-]+')
  debian_root bookworm adduser ca-certificates logrotate tini "${libraries[@]}" "$@"
}
