"""Cinder's API, scheduler and volume service in one process, which then needs no broker.

Cinder's own Python runs this file, with the arguments of `cinder-volume`.
"""

import sys
import time


def main():
    from cinder import monkey_patch

    monkey_patch.patch()  # before anything else is imported

    from cinder import coordination, objects, rpc, service, version
    from cinder.common import config
    from oslo_log import log

    objects.register_all()
    config.CONF(sys.argv[1:], project="cinder", version=version.version_string())
    log.setup(config.CONF, "cinder")
    coordination.COORDINATOR.start()
    rpc.init(config.CONF)
    service.Service.create(binary="cinder-scheduler").start()
    service.Service.create(binary="cinder-volume", host="test@ceph", service_name="ceph").start()
    service.WSGIService("osapi_volume").start()
    while True:
        time.sleep(3600)


if __name__ == "__main__":
    main()
