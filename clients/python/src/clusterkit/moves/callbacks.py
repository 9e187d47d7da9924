"""Refuses callbacks that would count as a finished copy without having run. It does no I/O."""

from __future__ import annotations

import concurrent.futures
import functools
import inspect
from collections.abc import Callable, Mapping
from typing import Any

_PARAMETERS = {"merge": ("partition", "source"), "drop": ("partition",)}


def require_blocking(callbacks: Mapping[str, object]) -> None:
    """Raises TypeError unless each callback is a plain function that also takes `canceled`."""
    for name, function in callbacks.items():
        _require_parameters(name, function, (*_PARAMETERS[name], "canceled"))
        if _is_kind(function, inspect.iscoroutinefunction):
            raise TypeError(f"{name} is a coroutine function: use clusterkit.aio, or a plain function")


def require_async(callbacks: Mapping[str, object]) -> None:
    """Raises TypeError unless each callback is a coroutine function, or wraps one."""
    for name, function in callbacks.items():
        _require_parameters(name, function, _PARAMETERS[name])
        if not _is_kind(function, lambda one: inspect.iscoroutinefunction(inspect.unwrap(one))):
            raise TypeError(f"{name} is not a coroutine function: clusterkit.aio needs `async def {name}`")


def require_finished(result: object) -> None:
    """Raises TypeError if the result of a callback stands for work that may not have been done."""
    if inspect.iscoroutine(result):
        result.close()  # Otherwise Python would also warn that it was never awaited.
    is_lazy = inspect.isgenerator(result) or inspect.isasyncgen(result)
    if is_lazy or inspect.isawaitable(result) or isinstance(result, concurrent.futures.Future):
        kind = type(result).__name__
        raise TypeError(f"the callback has returned an object of the type {kind} instead of doing the work")


def _is_kind(function: Any, test: Callable[[Any], bool]) -> bool:
    while isinstance(function, functools.partial):
        function = function.func
    return test(function) or test(type(function).__call__)


def _require_parameters(name: str, function: object, parameters: tuple[str, ...]) -> None:
    expected = f"{name} {function!r}: expected a function {name}({', '.join(parameters)})"
    if not callable(function):
        raise TypeError(expected)
    try:
        signature = inspect.signature(function, follow_wrapped=False)
    except ValueError:  # Some built-in functions have none. A wrong one fails at its first call.
        return
    try:
        signature.bind(*parameters)
    except TypeError:
        raise TypeError(expected) from None
