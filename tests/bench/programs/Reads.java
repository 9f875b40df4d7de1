// Times reads with JDBC. drivers.py describes the arguments and the output.
import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

record Reads(String table, int count) {
  static final String URL = "jdbc:postgresql://%s:%s/%s?sslmode=require"
      .formatted(System.getenv("PGHOST"), System.getenv("PGPORT"), System.getenv("PGDATABASE"));
  static final String USER = System.getenv("PGUSER");
  static final String PASSWORD = System.getenv("PGPASSWORD");

  enum Habit { AUTOCOMMIT, VALIDATE, PREPARED_CHECK, COMMIT }

  interface Reader {
    String read(int key) throws SQLException;
  }

  String fetch(Connection connection, Habit habit, int key) throws SQLException {
    if (habit == Habit.VALIDATE && !connection.isValid(30)) throw new SQLException("the connection is not valid");
    if (habit == Habit.PREPARED_CHECK) {  // what isValid() sends in version 42.5; 42.7.7 no longer prepares the empty statement
      try (var check = connection.prepareStatement("")) {
        check.executeUpdate();
      }
    }
    String name;
    try (var statement = connection.prepareStatement("SELECT name FROM " + table + " WHERE id = ?")) {
      statement.setInt(1, key);
      var rows = statement.executeQuery();
      rows.next();
      name = rows.getString(1);
    }
    if (habit == Habit.COMMIT) connection.commit();
    return name;
  }

  void time(Reader reader) throws SQLException {
    for (int key = 1; key <= count; key++) {
      long began = System.nanoTime();
      String name = reader.read(key);
      long elapsed = System.nanoTime() - began;
      if (!name.equals("item " + key)) throw new AssertionError("row " + key + " has the name " + name);
      System.out.println(elapsed / 1e6);
    }
  }

  void withConnection(Habit habit) throws SQLException {
    try (var connection = DriverManager.getConnection(URL, USER, PASSWORD)) {
      connection.setAutoCommit(habit != Habit.COMMIT);
      time(key -> fetch(connection, habit, key));
    }
  }

  void withPool(Habit habit) throws SQLException {
    try (var pool = new HikariDataSource()) {
      pool.setJdbcUrl(URL);
      pool.setUsername(USER);
      pool.setPassword(PASSWORD);
      pool.setAutoCommit(habit != Habit.COMMIT);
      time(key -> {
        try (var connection = pool.getConnection()) {
          return fetch(connection, habit, key);
        }
      });
    }
  }

  public static void main(String[] arguments) throws SQLException {
    var reads = new Reads(arguments[0], Integer.parseInt(arguments[1]));
    switch (arguments[0]) {
      case "jdbc" -> reads.withConnection(Habit.AUTOCOMMIT);
      case "jdbc_is_valid" -> reads.withConnection(Habit.VALIDATE);
      case "jdbc_prepared_check" -> reads.withConnection(Habit.PREPARED_CHECK);
      case "jdbc_without_autocommit" -> reads.withConnection(Habit.COMMIT);
      case "hikari" -> reads.withPool(Habit.AUTOCOMMIT);
      case "hikari_without_autocommit" -> reads.withPool(Habit.COMMIT);
      default -> throw new IllegalArgumentException(arguments[0]);
    }
  }
}
