#!/usr/bin/env python3
"""Tests house.py. Each test creates a small repository that breaks one rule, and one that does not."""
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import codes
import cpp
import house
import plan

HEADER = "// Says what this is.\n#pragma once\n"


class Checks(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)

    def faults(self, check, tree, build=None):
        for name, text in tree.items():
            path = self.root / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        return [f"{name}:{line}: {sentence}" for name, line, sentence in house.CHECKS[check](self.root, build)]

    def refused(self, check, tree, says):
        found = self.faults(check, tree)
        self.assertEqual(len(found), 1, found)
        self.assertIn(says, found[0])

    def accepted(self, check, tree):
        self.assertEqual(self.faults(check, tree), [])

    # arrows

    def test_arrows_that_the_plan_draws_are_accepted(self):
        self.accepted("arrows", {
            "base/time.hpp": HEADER,
            "gossip/core/node.hpp": HEADER + '#include "base/time.hpp"\n',
            "discovery/types.hpp": HEADER,
            "supervisor/core/agent/agent.cpp": '#include "gossip/core/node.hpp"\n#include "discovery/types.hpp"\n#include <map>\n',
            "simulation/sim/run.cpp": '#include "gossip/core/node.hpp"\n',
            "tests/sim/run.cpp": '#include "gossip/core/node.hpp"\n',
        })

    def test_a_core_may_not_include_the_transport(self):
        self.refused("arrows", {"gossip/net/transport.hpp": HEADER, "supervisor/core/agent/a.cpp": '#include "gossip/net/transport.hpp"\n'},
                     "supervisor/core/agent/a.cpp:1: supervisor/core/agent may not include gossip/net/transport.hpp")

    def test_base_may_include_no_module(self):
        self.refused("arrows", {"gossip/core/node.hpp": HEADER, "base/a.hpp": HEADER + '#include "gossip/core/node.hpp"\n'}, "base may not include")

    def test_a_core_may_include_only_the_pure_part_of_discovery(self):
        self.refused("arrows", {"discovery/fetch.hpp": HEADER, "supervisor/core/agent/a.cpp": '#include "discovery/fetch.hpp"\n'}, "discovery/fetch.hpp")

    def test_nothing_includes_the_simulation_or_the_tests(self):
        self.refused("arrows", {"simulation/m.hpp": HEADER, "supervisor/daemon/runtime/a.cpp": '#include "simulation/m.hpp"\n'}, "may not include simulation/m.hpp")
        self.refused("arrows", {"simulation/m.hpp": HEADER, "tests/t.hpp": HEADER, "supervisor/daemon/runtime/a.cpp": '#include "tests/t.hpp"\n'},
                     "nothing may include tests/")

    def test_includes_are_written_from_the_root(self):
        self.refused("arrows", {"base/time.hpp": HEADER, "base/time.cpp": '#include "time.hpp"\n'}, "not a path from the repository's root")

    def test_code_outside_the_plan_is_refused(self):
        self.refused("arrows", {"base/time.hpp": HEADER, "attic/a.cpp": '#include "base/time.hpp"\n'}, "belongs to no module")

    # circles

    def test_parts_in_c_may_not_use_each_other(self):
        self.accepted("circles", {"m/a.h": "", "m/b.h": "", "m/a.c": '#include "m/a.h"\n#include "m/b.h"\n', "m/b.c": '#include "b.h"\n'})
        self.refused("circles", {"m/b.c": '#include "a.h"\n'}, "in a circle")

    # lengths

    def test_a_file_of_401_lines_is_too_long(self):
        self.accepted("lengths", {"tests/a.cpp": "// x\n" * 400, "base/a.cpp": "// x\n" * 500})
        self.refused("lengths", {"tests/a.cpp": "// x\n" * 401}, "has 401 lines")
        self.refused("lengths", {"tests/a.cpp": "", "base/a.cpp": "// x\n" * 501}, "has 501 lines")

    def test_a_header_begins_with_a_sentence_and_pragma_once(self):
        self.accepted("lengths", {"base/a.hpp": HEADER})
        self.accepted("lengths", {"base/a.hpp": "// Says what. And then\n// why.\n#pragma once\n"})
        self.refused("lengths", {"base/a.hpp": "#pragma once\n// Says.\n"}, "line 1 of a header")
        self.refused("lengths", {"base/a.hpp": "// a.hpp\n#pragma once\n"}, "line 1 of a header")
        self.refused("lengths", {"base/a.hpp": "// Says what this is.\nint a();\n"}, "no #pragma once")

    def test_a_function_of_71_lines_is_too_long_wherever_it_hides(self):
        body = "  f();\n" * 69
        for shape in ("int g(int a) {\n%s}\n",
                      "namespace n {\nstruct S {\n  S() : a_{1}, b_{2}\n  {\n%s}\n  int a_, b_;\n};\n}\n",
                      'TEST(A, B) {\n%s}\n',
                      "namespace { auto h() -> std::vector<int> {\n%s} }\n"):
            self.accepted("lengths", {"tests/a.cpp": shape % body[:-7]})
            self.refused("lengths", {"tests/a.cpp": shape % body}, "a function of 71 lines")

    def test_a_lambda_counts_as_part_of_its_function_and_a_table_as_none(self):
        self.refused("lengths", {"base/a.cpp": "void f() {\n  auto l = [] {\n" + "    g();\n" * 47 + "  };\n" + "  l();\n" * 40 + "}\n"}, "of 91 lines")
        self.accepted("lengths", {"base/a.cpp": "const char* kT[] = {\n" + '  "}",\n' * 90 + "};\nconstexpr std::array kU{\n" + "  1,\n" * 90 + "};\n"})

    def test_unbalanced_braces_are_said_and_not_passed_over(self):
        self.refused("lengths", {"base/a.cpp": "void f() {\n"}, "cannot be measured")

    def test_braces_in_comments_strings_and_characters_do_not_count(self):
        text = "void f() {\n  // {\n  g('{', \"{\\\"{\", R\"x({{)\" {)x\", 1'000'000); /* {\n{ */\n}\nvoid h() {}\n"
        self.assertEqual(list(cpp.functions(text)), [(1, 5), (6, 6)])

    # purity

    def test_each_impure_word_is_found_in_a_pure_module_and_allowed_elsewhere(self):
        for words in ("auto t = std::chrono::steady_clock::now();", "std::random_device d;", "int r = rand();", "auto t = time(nullptr);",
                      "std::this_thread::sleep_for(x);", "std::unordered_map<int, int> m;", "#include <iostream>", "#include <fstream>",
                      "#include <thread>", 'spdlog::info("x");'):
            for module in ("gossip/core", "gossip/verdict", "supervisor/core/agent", "supervisor/core/record", "supervisor/daemon/config/render", "supervisor/daemon/output/report"):
                self.refused("purity", {f"{module}/a.cpp": words + "\n"}, "a pure module may not say")
                (self.root / module / "a.cpp").unlink()
            self.refused("purity", {"discovery/parse.cpp": words + "\n"}, "discovery/parse.cpp:1")
            self.accepted("purity", {"discovery/parse.cpp": "", "discovery/fetch.cpp": words + "\n", "supervisor/daemon/runtime/a.cpp": words + "\n"})

    def test_words_in_comments_and_strings_are_no_code(self):
        self.accepted("purity", {"gossip/core/a.cpp": '// never steady_clock::now\nauto s = "rand()";\nint operand(int last_time);\n'})

    def test_heavy_headers_are_refused_in_every_header(self):
        for name in ("nlohmann/json.hpp", "yaml-cpp/yaml.h", "zmq.hpp", "curl/curl.h", "sodium.h", "msgpack.hpp"):
            self.refused("purity", {"supervisor/daemon/runtime/a.hpp": HEADER + f"#include <{name}>\n"}, "heavy library")
            self.accepted("purity", {"supervisor/daemon/runtime/a.hpp": HEADER, "supervisor/daemon/runtime/a.cpp": f"#include <{name}>\n"})

    def test_a_core_includes_the_standard_library_only(self):
        self.accepted("purity", {"gossip/verdict/a.cpp": "#include <vector>\n"})
        self.refused("purity", {"gossip/verdict/a.cpp": "#include <nlohmann/json.hpp>\n"}, "not part of the standard library")
        self.refused("purity", {"gossip/verdict/a.cpp": "#include <sys/socket.h>\n"}, "not part of the standard library")

    # pages

    def test_a_module_needs_no_readme(self):
        self.accepted("pages", {"base/a.cpp": ""})

    def test_a_link_to_a_missing_heading_is_refused(self):
        target = "# 1. The node's `ID`\n## Limits\n## Limits\n```\n# comment\n```\n"
        self.accepted("pages", {"b.md": target, "a.md": "# Top\n[a](b.md#1-the-nodes-id) [b](b.md#limits-1) [c](#top)\n"})
        for link in ("b.md#gone", "b.md#comment", "b.md#limits-2", "#limits"):
            self.refused("pages", {"a.md": f"```\nx\n```\n[a]({link})\n"}, f"a.md:4: links to {link}, but")

    def test_a_readme_with_a_long_line_is_refused(self):
        self.accepted("pages", {"base/README.md": "x" * 100 + "\n"})
        self.refused("pages", {"base/README.md": "x\n" + "x" * 101 + "\n"}, "base/README.md:2: has 101 characters")

    def test_tables_code_and_links_may_be_longer(self):
        wide = "x" * 120
        self.accepted("pages", {"base/README.md": f"| {wide} |\n```\n{wide}\n```\n[a](https://{wide})\n"})
        self.refused("pages", {"base/README.md": f"```\n{wide}\n```\n{wide}\n"}, "base/README.md:4")

    def test_a_page_that_names_what_does_not_exist_is_refused(self):
        tree = {"LICENSE": "", "base/ids.hpp": "int id();\n"}
        self.accepted("pages", {**tree, "base/README.md": "[a](ids.hpp) [b](../LICENSE#c) [d](https://e/f) `ids.*` `../base/ids.hpp` `id()` `fluxpg_id_total`\n"})
        self.refused("pages", {"base/README.md": "x\n[a](gone.hpp#b)\n"}, "base/README.md:2: links to gone.hpp")
        self.refused("pages", {"base/README.md": "`gone.*`\n"}, "names the file gone.*")
        self.refused("pages", {"base/README.md": "`gone_for_good`\n"}, "says gone_for_good")

    # messages

    def test_a_quoted_message_that_nothing_says_is_refused(self):
        page = "| `status` says | |\n|---|---|\n| `voter … is dead` | |\n\n| `other` |\n"
        self.accepted("messages", {"docs/operating.md": page, "base/a.cpp": 'f("voter " + name + " is "\n  "dead");\n'})
        self.refused("messages", {"base/a.cpp": 'f("voter " + name + " is gone");\n'}, "docs/operating.md:3: explains a message")

    def test_each_message_of_a_row_is_checked_on_any_page(self):
        page = "| `status` says | |\n|---|---|\n| `one`, `two` | `advice` |\n"
        self.accepted("messages", {"docs/a.md": page, "base/a.cpp": 'f("one", "two");\n'})
        self.refused("messages", {"base/a.cpp": 'f("one");\n'}, "does not contain: two")

    # folders

    def test_a_folder_of_41_files_is_too_full(self):
        forty = {f"base/a{i}.cpp": "" for i in range(40)}
        self.accepted("folders", forty)
        self.refused("folders", {**forty, "base/b.cpp": ""}, "base:1: holds 41 files")

    # contract, sentences

    def test_a_namespace_has_the_name_of_a_folder(self):
        self.accepted("namespaces", {"gossip/wire/a.cpp": "namespace fluxpg::wire::detail {\n}\nnamespace fluxpg::gossip {\n}\n"})
        self.refused("namespaces", {"gossip/wire/a.cpp": "namespace fluxpg::codec {\n}\n"}, "opens the namespace codec")

    def test_a_shared_fact_is_written_once(self):
        contract = {"database/tools/fluxpg/contract.py": 'RUN = "/run/pool"\nHOLD = f"{RUN}/hold"\nFROM = "127.0.0.2"\n'}
        self.accepted("contract", {**contract, "supervisor/a.cpp": '// in /run/pool\nf("/run/pools", "127.0.0.25", FLUXPG_HOLD);\n'})
        self.refused("contract", {"supervisor/a.cpp": 'f("/run/pool/hold");\n'}, "take HOLD from")
        self.refused("contract", {"supervisor/a.cpp": "", "database/a.cfg": "  source 127.0.0.2\n"}, "database/a.cfg:1: repeats 127.0.0.2")

    def test_a_tool_reports_only_known_codes(self):
        known = {"supervisor/core/interface/problem.hpp": '    {"backups-fail", "Wait."},\n'}
        self.accepted("contract", {**known, "database/a.py": 'Condition("backups-fail", "gap", "x")\n'})
        self.refused("contract", {"database/a.py": 'Condition("backup-fails", "gap", "x")\n'}, "the code backup-fails")

    def test_the_table_of_codes_follows_the_source(self):
        entry = '    {"left",\n     "Remove "\n     "it."},\n'
        tree = {codes.SOURCE: "    // It has\n    // left.\n" + entry, codes.PAGE: f"Before\n{codes.HEAD}After\n"}
        self.refused("problems", tree, "run tests/house/codes.py")
        codes.write(self.root)
        self.assertEqual((self.root / codes.PAGE).read_text(), f"Before\n{codes.HEAD}| `left` | It has left. | Remove it. |\nAfter\n")
        self.accepted("problems", {})
        self.assertIn("problem.hpp:1: left needs a // comment", self.faults("problems", {codes.SOURCE: entry})[0])

    def test_a_sentence_of_ours_is_not_searched(self):
        self.accepted("sentences", {"database/a.py": 'say(f"the newest backup is {age} old")\nif kind == "full":\n    pass\n',
                                    next(iter(plan.READERS)): 'text.find("No space left")\n'})
        for name, line in (("b.cpp", 'if (line.starts_with("the newest backup")) f();'), ("b.cpp", 'return what == "newest backup";'),
                           ("b.py", 'if "the newest backup" in line: f()'), ("b.js", "f(/^the newest backup is (.+?) old/.exec(said));"),
                           ("b", "status | grep -q 'newest backup'")):
            self.refused("sentences", {f"supervisor/{name}": line + "\n"}, "Use a code or a field")
            (self.root / "supervisor" / name).unlink()

    # symbols

    def compile(self, module, source):
        (self.root / module).mkdir(parents=True, exist_ok=True)
        (self.root / module / "a.cpp").write_text(source)
        build = self.root / "build"
        (build / module).mkdir(parents=True, exist_ok=True)
        subprocess.run(["c++", "-c", self.root / module / "a.cpp", "-o", build / module / "a.o"], check=True)
        subprocess.run(["ar", "rcs", build / module / "liba.a", build / module / "a.o"], check=True)
        return build

    def test_a_pure_library_that_calls_a_clock_or_a_socket_is_found(self):
        build = self.compile("gossip/core", "int connect_all();\nint f() { return connect_all(); }\n")
        self.assertEqual(self.faults("symbols", {}, build), [])
        for source, symbol in (("#include <chrono>\nauto f() { return std::chrono::steady_clock::now(); }\n", "now()"),
                               ("#include <sys/socket.h>\nint f() { return socket(1, 1, 1); }\n", "socket"),
                               ("#include <random>\nunsigned f() { return std::random_device{}(); }\n", "random_device"),
                               ('extern "C" void* zmq_ctx_new();\nvoid* f() { return zmq_ctx_new(); }\n', "zmq_ctx_new")):
            found = self.faults("symbols", {}, self.compile("gossip/core", source))
            self.assertTrue(found and all(symbol in fault for fault in found), (symbol, found))

    def test_the_joined_cores_are_searched(self):
        build = self.compile("other", "#include <sys/socket.h>\nint f() { return socket(1, 1, 1); }\n")
        (build / "other/liba.a").rename(build / "libfluxpg_cores.a")
        self.assertIn("calls socket", self.faults("symbols", {}, build)[0])

    def test_a_pure_module_that_was_not_built_is_not_passed_over(self):
        self.assertIn("build it first", self.faults("symbols", {"gossip/core/a.cpp": ""}, self.root / "build")[0])


if __name__ == "__main__":
    unittest.main()
