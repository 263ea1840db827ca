import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/** Prints a line for each that it reads: on "query" a result or an error. */
class Queries {
    interface Source {
        Connection open() throws SQLException;
    }

    /** The arguments are a JDBC URL and "pool", or anything else for a connection per query. */
    public static void main(String[] args) throws Exception {
        Source source = () -> DriverManager.getConnection(args[0]);
        Source hurried = source;
        if (args[1].equals("pool")) {
            var config = new HikariConfig();
            config.setJdbcUrl(args[0]);
            // A larger pool fills in the background, where a cut would meet a handshake.
            config.setMaximumPoolSize(1);
            config.setConnectionTimeout(180_000);
            config.setValidationTimeout(1_000);
            var pool = new HikariDataSource(config);
            source = pool::getConnection;
            // The pool retries until its timeout, even if the endpoint is gone.
            hurried = () -> ((HikariPool) pool.getHikariPoolMXBean()).getConnection(10_000);
        }
        var lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = lines.readLine()) != null;) {
            String answer = "";
            if (line.equals("hurry")) {
                source = hurried;
            }
            if (line.equals("query")) {
                try (var connection = source.open(); var rows = connection.createStatement().executeQuery("SELECT 6 * 7")) {
                    rows.next();
                    answer = rows.getString(1);
                } catch (SQLException e) {
                    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                        answer += cause.toString().replace('\n', ' ') + "; ";
                    }
                }
            }
            System.out.println(answer);
        }
        System.exit(0);
    }
}
