using System.Diagnostics;
using System.Globalization;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Workflows.Tests.Generated;

/// <summary>Generated workflows must have the result of their C#. Each pauses after half of its signals, and then continues.</summary>
public sealed class GeneratedWorkflowTests
{
    private const int Count = 24;
    private const string ResultPrefix = "result of seed ";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private static IEnumerable<int> Seeds => Enumerable.Range(
        int.TryParse(Environment.GetEnvironmentVariable("MESH_PROPERTY_SEED"), CultureInfo.InvariantCulture, out var first)
            ? first
            : 1, Count);

    /// <summary>The entry point of the second process, which continues the instances in a directory.</summary>
    internal static async Task Main(string[] args)
    {
        await using var cluster = await StartClusterAsync(UseSqlite(args[0]));
        Array.ForEach(await FinishAsync(cluster), Console.WriteLine);
    }

    [Theory]
    [InlineData("off")]
    [InlineData("on")]
    [InlineData("auto")]
    public async Task Workflows_WithEachReplaySetting_HaveTheResultOfTheirCode(string alwaysReplay)
    {
        await using var cluster = await StartClusterAsync($"mesh.workflows.always-replay = {alwaysReplay}");

        await BeginAsync(cluster);

        Assert.Equal(await ComputeAsync(), await FinishAsync(cluster));
    }

    [Fact]
    public async Task Workflows_ThatAnotherProcessContinues_HaveTheResultOfTheirCode()
    {
        var directory = Directory.CreateTempSubdirectory("mesh-generated-");
        try
        {
            await using (var cluster = await StartClusterAsync(UseSqlite(directory.FullName)))
            {
                await BeginAsync(cluster);
            }

            var host = Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet";
            using var process = Process.Start(
                new ProcessStartInfo(
                    host, [typeof(GeneratedWorkflowTests).Assembly.Location, directory.FullName])
                {
                    RedirectStandardOutput = true,
                })!;
            using var deadline = new CancellationTokenSource(2 * Timeout);
            using var onDeadline = deadline.Token.Register(process.Kill);
            var lines = (await process.StandardOutput.ReadToEndAsync()).Split(Environment.NewLine);
            await process.WaitForExitAsync();

            Assert.Equal(await ComputeAsync(), lines.Where(line => line.StartsWith(ResultPrefix, StringComparison.Ordinal)));
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private static string UseSqlite(string directory) =>
        $"mesh.workflows.always-replay = off\nmesh.state.store = sqlite\nmesh.state.directory = \"\"\"{directory}\"\"\"";

    private static Task<MeshTestCluster> StartClusterAsync(string hocon) => MeshTestCluster.StartAsync(
        1,
        TimeProvider.System,
        mesh => mesh.AddWorkflow<IGenerated, GeneratedWorkflow>(),
        new() { Hocon = hocon, Timeout = Timeout, Services = services => services.AddScoped<Batch>() });

    private static async Task<(string Result, int Signals)> RunWithoutMeshAsync(int seed)
    {
        var scenario = Scenario.Create(seed);
        var operations = new Operations(scenario);
        return (await scenario.RunAsync(operations), operations.Received);
    }

    private static Task<string[]> ComputeAsync() =>
        Task.WhenAll(Seeds.Select(async seed => $"{ResultPrefix}{seed}: {(await RunWithoutMeshAsync(seed)).Result}"));

    private static Task BeginAsync(MeshTestCluster cluster) => Task.WhenAll(Seeds.Select(async seed =>
    {
        var instance = cluster.Get<IGenerated>($"{seed}");
        await instance.StartAsync(Scenario.Create(seed));
        await SendAsync(instance, from: 1, to: (await RunWithoutMeshAsync(seed)).Signals / 2);
        await WaitAsync(instance, status => status.Open is [{ Kind: WorkflowOperationKind.Receive }]);
    }));

    private static Task<string[]> FinishAsync(MeshTestCluster cluster) => Task.WhenAll(Seeds.Select(async seed =>
    {
        var (instance, signals) = (cluster.Get<IGenerated>($"{seed}"), (await RunWithoutMeshAsync(seed)).Signals);
        await instance.StartAsync(Scenario.Create(seed)); // the same input, although its dictionary has another order in a new process
        await SendAsync(instance, from: (signals / 2) + 1, to: signals);
        var status = await WaitAsync(instance, _ => false);
        return $"{ResultPrefix}{seed}: {status.Result ?? status.Error?.Message}";
    }));

    private static async Task SendAsync(IGenerated instance, int from, int to)
    {
        for (var cents = from; cents <= to; cents++)
        {
            await instance.Pay(new(cents));
        }
    }

    /// <summary>Waits until a condition holds, or until the instance is not running.</summary>
    private static async Task<WorkflowStatus<string>> WaitAsync(IGenerated instance, Func<WorkflowStatus<string>, bool> condition)
    {
        var status = new WorkflowStatus<string>();
        await Eventually.Async(
            async () =>
            {
                status = await instance.GetStatusAsync();
                return status.Phase != WorkflowPhase.Running || condition(status);
            },
            () => $"{instance} waits for {string.Join(", ", status.Open)}",
            Timeout);
        return status;
    }
}
