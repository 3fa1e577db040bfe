using System.Collections.Concurrent;
using Mesh.Configuration;
using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests.Defaults;

/// <summary>What a node logs about its level of defaults.</summary>
public sealed class DefaultsLogTests
{
    private readonly ConcurrentQueue<string> _log = [];

    [Fact]
    public async Task Start_WithoutALevel_LogsHowToSelectOne()
    {
        await using var cluster = await StartAsync(_ => { });

        Mentions.Any(_log, "Level of defaults: none", "UseDefaults");
    }

    [Fact]
    public async Task Start_WithOverrides_LogsEachWithItsOrigin()
    {
        await using var cluster = await StartAsync(mesh => mesh
            .UseDefaults(MeshDefaults.V1_9)
            .ConfigureServiceDefaults(services => (services.OnRollback, services.StrictDeletion) = (OnRollback.KeepState, true))
            .AddAuthorization(options => options.RequireKnownScheme = false));

        Assert.Contains(_log, line => line.EndsWith(
            "Level of defaults: V1_9. Overridden: mesh.service-defaults.on-rollback = keep-state (set in code), "
            + "mesh.authorization.require-known-scheme = off (AddAuthorization).",
            StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("1000ms", "No default is overridden.")]
    [InlineData("120 seconds", "mesh.service-defaults.max-queue-wait = 2m (set in code).")]
    public async Task Start_DurationInAnotherUnit_IsComparedByItsValue(string wait, string expected)
    {
        await using var cluster = await StartAsync(mesh => mesh.UseDefaults(MeshDefaults.V1_9).Set("mesh.service-defaults.max-queue-wait", wait));

        Mentions.Any(_log, "Level of defaults: V1_9", expected);
    }

    [Fact]
    public async Task Start_LevelAndNoServiceThatItAffects_WarnsOfNothing()
    {
        await using var cluster = await StartAsync(mesh => mesh.UseDefaults(MeshDefaults.V1_9).AddService<Counter>("counter"));

        Assert.DoesNotContain(_log, line => line.Contains("has no effect", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, "does not call AddAuthorization")]
    [InlineData(true, "another value in code")]
    public async Task Start_SettingOfAuthorizationIsIgnored_IsReported(bool authorizes, string why)
    {
        await using var cluster = await StartAsync(mesh =>
        {
            mesh.Set("mesh.authorization.check-workflow-calls", "on");
            _ = authorizes ? mesh.AddAuthorization(options => options.CheckWorkflowCalls = false) : mesh;
        });

        Mentions.Any(_log, "Setting has no effect", "mesh.authorization.check-workflow-calls", why);
    }

    private Task<MeshTestCluster> StartAsync(Action<MeshBuilder> configure) =>
        MeshTestCluster.StartAsync(1, new FakeTimeProvider(), configure, new() { Log = _log.Enqueue });
}
