using Mesh.Storage.Postgres;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

public sealed class PostgresConnectionStringTests
{
    [Theory]
    [InlineData("Host=db", TargetSessionAttributes.Primary)]
    [InlineData("Host=a,b", TargetSessionAttributes.Primary)]
    [InlineData("Host=a,b;Target Session Attributes=read-write", TargetSessionAttributes.ReadWrite)]
    [InlineData("Host=db;Target Session Attributes=any", TargetSessionAttributes.Any)]
    public void ThePrimaryIsWantedUnlessTheUserSaysOtherwise(string given, TargetSessionAttributes target) =>
        Assert.Equal(target, PostgresConnectionString.Complete(given).Target);

    [Theory]
    [InlineData("Host=db", 0, 15, 11)]
    [InlineData("Host=/run/postgresql", 0, 0, 11)]
    [InlineData("Host=db, /run/postgresql", 0, 0, 11)]
    [InlineData("Host=db;Keepalive=60;Tcp Keepalive Time=30;Maximum Pool Size=4", 60, 30, 4)]
    public void IdleConnectionsAreKeptAlive(string given, int seconds, int tcpSeconds, int connections)
    {
        var settings = PostgresConnectionString.Complete(given).Settings;

        Assert.Equal((seconds, tcpSeconds, connections), (settings.KeepAlive, settings.TcpKeepAliveTime, settings.MaxPoolSize));
    }

    [Theory]
    [InlineData("Minimum Pool Size=12")]
    [InlineData("Connection Pruning Interval=60")]
    [InlineData("Tcp Keepalive Time=0")]
    [InlineData("Target Session Attributes=primary")]
    public async Task WhatNpgsqlTakesIsTaken(string setting)
    {
        await using var database = new PostgresDatabase($"Host=127.0.0.1;Port=1;{setting}");

        var fault = await Assert.ThrowsAsync<DatabaseException>(() => database.OpenAsync(default));

        Assert.Contains("Connection refused", fault.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("11.22", "The server is PostgreSQL 11.22; Mesh needs version 12 or later.")]
    [InlineData("12.0", null)]
    [InlineData("18.1", null)]
    public void AnOldServerIsRefused(string version, string? fault) => Assert.Equal(fault, PostgresFaults.OfVersion(new Version(version)));

    [Theory]
    [InlineData("Host=db", false, GssEncryptionMode.Disable)]
    [InlineData("Host=db;GSS Encryption Mode=Require", false, GssEncryptionMode.Require)]
    [InlineData("Host=db;GssEncryptionMode=Prefer", false, GssEncryptionMode.Prefer)]
    [InlineData("Host=db", true, GssEncryptionMode.Prefer)]
    public void Complete_KerberosLibraryIsMissing_DisablesGssUnlessRequested(string given, bool triesGss, GssEncryptionMode expected) =>
        Assert.Equal(expected, PostgresConnectionString.Complete(given, triesGss).Settings.GssEncryptionMode);
}
