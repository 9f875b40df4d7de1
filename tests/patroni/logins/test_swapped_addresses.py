from stage import Stage


class SwappedAddresses(Stage):
    def test_answer_of_another_node_does_not_count(self):
        a, b = (self.keys().get_member(name) for name in "ab")
        self.assertTrue(self.p.ha.fetch_node_status(a).reachable)
        self.assertFalse(self.p.ha.fetch_node_status(a._replace(data=b.data)).reachable)
