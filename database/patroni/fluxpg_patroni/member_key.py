"""A standby does not wait for its member key and its lease. A newer value never arrives before an older one."""
import concurrent.futures
import logging
from typing import Any

logger = logging.getLogger(__name__)


class MemberKey:
    def __init__(self, ha: Any) -> None:
        self._ha = ha
        self._writer = concurrent.futures.ThreadPoolExecutor(1)
        self._writes: list[concurrent.futures.Future[None]] = []

    def write(self, data: dict[str, Any]) -> bool:
        dcs = self._ha.dcs
        self._writes = [write for write in self._writes if not write.cancel() and not write.done()]
        if dcs._client.is_patient():
            self._writes.append(self._writer.submit(self._renew_and_write, dcs, data))
            return True
        concurrent.futures.wait(self._writes)
        return bool(dcs.touch_member(data))

    @staticmethod
    def _renew_and_write(dcs: Any, data: dict[str, Any]) -> None:
        try:
            dcs.retry(dcs._do_refresh_lease, True)
            dcs.touch_member(data)
        except Exception as error:  # the next loop tries again
            logger.error("The member key was not renewed: %r", error)
