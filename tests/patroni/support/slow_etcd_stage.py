"""For tests in which a request to etcd is late."""
import threading
from typing import Any, Callable
from unittest import mock

from stage import Node, Stage


class SlowEtcdStage(Stage):
    def hold(self, node: Node, path: str) -> tuple[threading.Event, threading.Event]:
        """Returns the events that such a request is on its way, and that it may arrive."""
        sent, may_arrive = threading.Event(), threading.Event()
        self.addCleanup(may_arrive.set)
        call = node.dcs._client.call_rpc

        def late(method: str, *rest: Any, **options: Any) -> Any:
            if method == path:
                sent.set()
                may_arrive.wait()
            return call(method, *rest, **options)
        self.enterContext(mock.patch.object(node.dcs._client, "call_rpc", late))
        return sent, may_arrive

    def ends(self, work: Callable[[], object]) -> Callable[..., bool]:
        """Starts the work. The result tells whether it ends within some seconds."""
        thread = threading.Thread(target=work, daemon=True)
        thread.start()

        def has_ended(seconds: float = 40) -> bool:
            thread.join(seconds)
            return not thread.is_alive()
        return has_ended
