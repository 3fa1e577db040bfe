using Mesh.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests.Cron;

/// <summary>The application uses <see cref="IMeshBackground"/> before its node has joined.</summary>
public sealed class StartingNodeTests(ITestOutputHelper output) : ScheduleTest(output)
{
    [Fact]
    public async Task Operations_BeforeTheNodeHasStarted_WaitAndSeeTheCluster()
    {
        var (builder, mesh) = (Host.CreateEmptyApplicationBuilder(new()), new MeshBuilder());
        Sweep(Hourly)(mesh.Set("mesh.state.store", "auto"));
        ProgramUnderTest.AddMesh(builder.Services.AddSingleton(new Journal()), new(mesh.Settings), mesh, new("tests", "/tests", IsTest: true));
        using var host = builder.Build();
        var background = host.Services.GetRequiredService<IMeshBackground>();

        var (schedules, overview) = (background.ListSchedulesAsync(), background.GetOverviewAsync());
        var job = background.FindJobAsync("chores", "unknown");
        Task[] operations =
        [
            schedules,
            overview,
            job,
            background.ChangeScheduleAsync("sweep", "45 * * * *", "UTC"),
            background.TriggerAsync("sweep"),
            background.PauseAsync(PauseTarget.Schedule("sweep")),
            background.ResumeAsync(PauseTarget.Service("chores")),
            background.ListPausesAsync(),
            background.ListAsync(new() { Name = "chores", State = BackgroundState.Queued }),
            background.CancelJobAsync("chores", "unknown"),
        ];
        var canceled = background.ListSchedulesAsync(new(canceled: true));
        Assert.DoesNotContain(operations, operation => operation.IsCompleted);
        await host.StartAsync();
        await Task.WhenAll(operations);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);
        Assert.Equal("sweep", Assert.Single(await schedules).Name);
        Assert.Contains((await overview).Summaries, summary => summary.Name == "chores");
        Assert.Null(await job);
        Assert.Equal("45 * * * *", Assert.Single(await background.ListSchedulesAsync()).Expression);
        await host.StopAsync();
    }
}
