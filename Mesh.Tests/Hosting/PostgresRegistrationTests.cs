using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Storage.Postgres;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Mesh.Tests.Hosting;

/// <summary>Nodes and processes that only send messages both choose their database here.</summary>
public sealed class PostgresRegistrationTests
{
    [Theory]
    [InlineData("Host=db", "Host=db;SSL Mode=Require", 1)]
    [InlineData("postgresql://db/shop", "Host=db", 0)]
    [InlineData(PostgresRegistration.DataSourcePlaceholder, "Host=db", 1)]
    [InlineData(PostgresRegistration.DataSourcePlaceholder, "Host=db;SSL Mode=Require", 0)]
    public void ApplyTo_PgSslModeDemandsTls_WarnsIfTheChosenConnectionIgnoresIt(string configured, string ofDataSource, int warnings)
    {
        using var events = new EventRecorder();
        using var services = new ServiceCollection().AddLogging(logging => logging.AddProvider(events)).BuildServiceProvider();
        using var source = NpgsqlDataSource.Create(ofDataSource);
        var registration = new PostgresRegistration { GetDataSource = _ => source, GetVariable = name => name == "PGSSLMODE" ? "require" : null };

        var state = registration.ApplyTo(new StateOptions(new PostgresStoreProvider(configured)), services);

        Assert.Equal(configured, Assert.IsType<PostgresStoreProvider>(state.Provider).ConnectionString);
        Assert.Equal(warnings, events.Find(1009).Count(text => text.Contains("PGSSLMODE", StringComparison.Ordinal)));
    }
}
