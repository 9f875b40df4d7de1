#include "supervisor/daemon/os/tool_report.hpp"

#include <gmock/gmock.h>

namespace fluxpg::daemon {
namespace {

using supervisor::Severity;

TEST(ToolReport, ConditionsAndFiguresReachTheStatus) {
  const ToolReport report = tool_report_from(R"({"summary": "well", "figures": {"newest": 7.5, "bytes": "many"}, "conditions": [
    {"code": "backups-fail", "subject": "gap", "text": "a gap", "severity": "error"},
    {"code": "restored-copy", "subject": "", "text": "a copy", "severity": "warning"},
    {"code": "of-a-newer-node", "text": "news"}]})");
  EXPECT_EQ(report.summary, "well");
  EXPECT_EQ(report.figures, (supervisor::Figures{{"newest", 7.5}}));
  supervisor::NodeStatus status;
  report.add_conditions(status, "n1");
  ASSERT_EQ(status.problems.size(), 2U);
  EXPECT_EQ(status.problems[0].id(), "program-fails n1 ");
  EXPECT_EQ(status.problems[1].id(), "backups-fail n1 gap");
  ASSERT_EQ(status.warnings.size(), 1U);
  EXPECT_EQ(status.warnings[0].text, "a copy");
}

TEST(ToolReport, MalformedTextSaysNothing) {
  for (const char* text : {"", "[1]", "the newest backup", R"({"conditions": 5, "figures": [1], "summary": {}})",
                           R"({"conditions": [null, 3, {"code": "backups-fail", "text": 7}], "figures": 2})"}) {
    const ToolReport report = tool_report_from(text);
    EXPECT_TRUE(report.conditions.empty() && report.figures.empty() && report.summary.empty()) << text;
  }
  EXPECT_EQ(tool_bulletin("half of it"), "");
}

TEST(ToolReport, BulletinsWorkWithTheLastRelease) {
  const ToolReport older = tool_report_from(R"({"progress": "following db", "following": "no writes yet"})");
  EXPECT_EQ(older.progress, "following db");
  ASSERT_EQ(older.conditions.size(), 1U);
  EXPECT_TRUE(older.conditions[0].code == "import-follows" && older.conditions[0].severity == Severity::kWarning);
  const std::string ours = tool_bulletin(R"({"conditions": [{"code": "import-fails", "text": "süd is away"}]})");
  EXPECT_THAT(ours, testing::HasSubstr(R"("fault":"s\u00fcd is away")"));
  EXPECT_EQ(tool_report_from(ours).conditions.size(), 1U);
}

}  // namespace
}  // namespace fluxpg::daemon
