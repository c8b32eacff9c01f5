"""On PYTHONPATH, this lets a test hang a process's main thread by a signal."""

import ctypes
import signal


def endless_loop(*_):
    secret = "-".join(["never", "logged"])
    while secret:
        pass


def call_that_holds_the_gil(*_):
    while True:
        ctypes.PyDLL(None).sleep(3600)


signal.signal(signal.SIGUSR1, endless_loop)
signal.signal(signal.SIGUSR2, call_that_holds_the_gil)
