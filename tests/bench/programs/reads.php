<?php
// Times reads with PDO. drivers.py describes the arguments and the output.
[, $case, $reads] = $argv;

// PDO deallocates the statement when this function returns, so that is part of the time.
function read(PDO $connection, string $table, int $key): string {
    $statement = $connection->prepare("SELECT name FROM $table WHERE id = ?");
    $statement->execute([$key]);
    return $statement->fetchColumn();
}

$kept = match ($case) {
    'pdo' => new PDO('pgsql:'),
    'pdo_persistent' => null,  // each read takes the connection from PHP again, as a new request does
};
for ($key = 1; $key <= $reads; $key++) {
    $began = hrtime(true);
    $name = read($kept ?? new PDO('pgsql:', options: [PDO::ATTR_PERSISTENT => true]), $case, $key);
    $elapsed = hrtime(true) - $began;
    if ($name !== "item $key") {
        throw new UnexpectedValueException("row $key has the name $name");
    }
    echo $elapsed / 1e6, "\n";
}
