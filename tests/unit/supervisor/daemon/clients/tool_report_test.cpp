#include "supervisor/daemon/clients/tool_report.hpp"

#include <gmock/gmock.h>

#include "supervisor/core/view/describe.hpp"

namespace fluxpg::daemon {
namespace {

using supervisor::Severity;

TEST(ToolReport, ConditionsAndFiguresReachTheStatus) {
  const ToolReport report = tool_report_from(R"({"summary": "well", "figures": {"newest": 7.5, "bytes": "many"}, "conditions": [
    {"code": "backups-fail", "subject": "gap", "text": "a gap", "severity": "error"},
    {"code": "restored-copy", "subject": "", "text": "a copy", "severity": "warning"},
    {"code": "of-a-newer-node", "text": "news"}]})")
                                .value();
  EXPECT_EQ(tool_report_from(tool_report_text(report)), report);
  EXPECT_EQ(report.summary, "well");
  EXPECT_EQ(report.figures, (supervisor::Figures{{"newest", 7.5}}));
  supervisor::NodeStatus status;
  add_conditions(report, status, "n1");
  ASSERT_EQ(status.problems.size(), 2U);
  EXPECT_EQ(status.problems[0].id(), "program-fails n1 ");
  EXPECT_EQ(status.problems[1].id(), "backups-fail n1 gap");
  ASSERT_EQ(status.warnings.size(), 1U);
  EXPECT_EQ(status.warnings[0].text, "a copy");
}

TEST(ToolReport, MalformedTextSaysNothing) {
  for (const char* text : {"", "[1]", "the newest backup", R"({"conditions": 5, "figures": [1], "summary": {}})",
                           R"({"conditions": [null, 3, {"code": "backups-fail", "text": 7}], "figures": 2})"}) {
    const ToolReport report = tool_report_from(text).value_or(ToolReport{});
    EXPECT_TRUE(report.conditions.empty() && report.figures.empty() && report.summary.empty()) << text;
  }
  EXPECT_FALSE(tool_report_from("half of it"));
}

}  // namespace
}  // namespace fluxpg::daemon
