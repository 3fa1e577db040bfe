using Mesh.Storage.Postgres;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

public sealed class ApplicationErrorsTests
{
    [Theory]
    [InlineData("08P01", "query_wait_timeout", null, true)]
    [InlineData("08P01", "server login has been failing, try again later (server_login_retry)", null, true)]
    [InlineData("25006", "cannot execute INSERT in a read-only transaction", "PreventCommandIfReadOnly", true)]
    [InlineData("08P01", "query timeout", null, false)]
    [InlineData("08P01", "query_wait_timeout", "exec_stmt_raise", false)]
    public void IsConnectionUnusable_ErrorOfAStatement_ExcludesWhatTheMethodCauses(string state, string text, string? routine, bool expected)
    {
        var error = new PostgresException(text, "ERROR", "ERROR", state, routine: routine);
        var wrapped = new InvalidOperationException("wrapped", error);

        Assert.Equal(expected, ApplicationErrors.IsConnectionUnusable(wrapped, beganReadOnly: true));
    }

    [Fact]
    public void IsConnectFailure_PoolerIsFull_IsTrue() =>
        Assert.True(ApplicationErrors.IsConnectFailure(new PostgresException("no more connections allowed", "FATAL", "FATAL", "08P01")));
}
