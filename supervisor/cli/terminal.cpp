#include "supervisor/cli/terminal.hpp"

#include <fcntl.h>
#include <termios.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <memory>

namespace fluxpg::cli {

namespace {

// Opens the terminal itself, because standard input and output may be pipes.
std::optional<std::string> ask_terminal(const std::string& question, bool hidden) {
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> terminal(
      std::fopen("/dev/tty", "r+"),
      [](std::FILE* file) { return file == nullptr ? 0 : std::fclose(file); });
  if (!terminal)
    return std::nullopt;
  const int fd = ::fileno(terminal.get());
  termios before{};
  if (::tcgetattr(fd, &before) != 0)
    return std::nullopt;
  termios quiet = before;
  // If Ctrl-C ended the program now, the terminal would stay without echo.
  quiet.c_lflag &= ~static_cast<tcflag_t>(ECHO | ISIG);
  std::fputs(question.c_str(), terminal.get());
  std::fflush(terminal.get());
  if (hidden)
    ::tcsetattr(fd, TCSAFLUSH, &quiet);
  std::string line;
  for (int c = std::fgetc(terminal.get()); c != EOF && c != '\n'; c = std::fgetc(terminal.get()))
    line += static_cast<char>(c);
  if (hidden) {
    ::tcsetattr(fd, TCSAFLUSH, &before);
    std::fputc('\n', stderr);
  }
  if (line.find('\x03') != std::string::npos)
    return std::nullopt;
  return line;
}

}  // namespace

void print(std::FILE* to, const std::string& text) {
  std::fwrite(text.data(), 1, text.size(), to);
  if (!text.empty() && text.back() != '\n')
    std::fputc('\n', to);
  std::fflush(to);
}

void exit_on_signals() {
  for (const int signal : {SIGINT, SIGTERM})
    std::signal(signal, [](int) { std::_Exit(0); });
}

std::optional<std::string> ask_secret(const std::string& question) {
  return ask_terminal(question, true);
}

std::optional<bool> ask_yes(const std::string& question) {
  const auto answer = ask_terminal(question, false);
  if (!answer)
    return std::nullopt;
  return answer == "y" || answer == "Y" || answer == "yes";
}

}  // namespace fluxpg::cli
