"""A program: writes and reads the pool `load` at a steady rate, as a few virtual machines would."""

import random
import sys
import threading
import time

import rados

RATE = 40
IN_FLIGHT = 32
OBJECTS = 1000
SIZES = (4096, 65536, 131072)


def main() -> None:
    chance, slots = random.Random(1), threading.Semaphore(IN_FLIGHT)
    with rados.Rados(conffile=sys.argv[1]) as cluster, cluster.open_ioctx("load") as pool:
        while True:
            time.sleep(chance.expovariate(RATE))
            slots.acquire()
            name, size = f"object-{chance.randrange(OBJECTS)}", chance.choice(SIZES)
            if chance.random() < 0.25:
                pool.aio_read(name, size, 0, lambda *_: slots.release())
            else:
                pool.aio_write(name, bytes([1]) * size, 0, lambda _: slots.release())


if __name__ == "__main__":
    main()
