using Mesh.Services;
using Mesh.Tests.Support;

namespace Mesh.Tests.Simulation.Overload;

public sealed class QueueLimitTests
{
    private const string Configured = "mesh.service-defaults.queue-limit = 65536";

    [Theory]
    [InlineData("", 0, 65_536)]
    [InlineData("", 4_096, 65_536)]
    [InlineData("", 16_384, 16_384)]
    [InlineData("", 1_048_576, 4_096)]
    [InlineData(Configured, 1_048_576, 65_536)]
    public void Limit_UnlessConfigured_DependsOnTheSizeOfTheRequest(string hocon, int payloadBytes, int limit) =>
        Assert.Equal(limit, TestOptions.Of(hocon).ServiceDefaults.GetQueueLimit(payloadBytes));

    [Theory]
    [InlineData(QueueKind.StoredKey, "", 4_096)]
    [InlineData(QueueKind.Stateless, "", 4_096 + 256)]
    [InlineData(QueueKind.StoredKey, Configured, 4_400)]
    [InlineData(QueueKind.Stateless, Configured, 4_400)]
    public Task LargeCalls_DuringAStall_FillAShorterQueueByDefault(QueueKind kind, string hocon, int accepted) => Task.Run(() =>
    {
        var run = new OverloadRun(kind, 10, hocon: hocon) { PayloadBytes = 65_536 };
        run.Stall(seconds: 2);
        for (var key = 0; key < 4_400; key++)
        {
            run.Burst(1, $"k{key}");
        }

        run.Pass(4);

        Assert.Equal(accepted, run.Calls.Count(call => call.HasSucceeded));
        Assert.Equal(4_400 - accepted, run.Calls.Count(call => call.IsOverloaded));
    });
}
