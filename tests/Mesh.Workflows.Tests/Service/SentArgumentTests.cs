using Microsoft.Extensions.Time.Testing;

namespace Mesh.Workflows.Tests;

public sealed class SentArgumentTests
{
    private const int MaxText = (128 * 1024) - 2; // without the quotes

    [MeshService("report")]
    public interface IReport : IWorkflow<string>, IWorkflowControl<string>
    {
        ValueTask Attach(Folder folder);

        [StartsInstance]
        ValueTask Append(string input, int[] rows);
    }

    [Fact]
    public async Task Send_ToAWorkflow_IsRefusedExactlyLikeTheCall()
    {
        await using var cluster = await MeshTestCluster.StartAsync(1, new FakeTimeProvider(), mesh => mesh.AddWorkflow<IReport, Report>());
        var deep = Enumerable.Range(0, 58).Aggregate(new Folder("a", null), (inner, _) => new("a", inner));
        (Func<IReport, ValueTask> Call, string? Code)[] cases =
        [
            (report => report.StartAsync(new('x', MaxText)), null),
            (report => report.StartAsync(new('x', MaxText + 1)), "value-too-large"),
            (report => report.StartAsync(new('é', MaxText)), "value-too-large"),
            (report => report.StartAsync(new('x', MaxText + 1), new()), "value-too-large"),
            (report => report.StartAsync("input", new() { Timeout = TimeSpan.Zero }), "bad-arguments"),
            (report => report.StartAsync("input", new() { Timeout = TimeSpan.FromDays(3_651) }), "bad-arguments"),
            (report => report.Attach(deep), "value-too-large"),
            (report => report.Append(new('x', MaxText), new int[60_000]), null),
            (report => report.Append(new('x', MaxText + 1), []), "value-too-large"),
            (report => report.Append("input", new int[70_000]), "value-too-large"),
        ];

        foreach (var (index, (call, code)) in cases.Index())
        {
            var called = await TryAsync(() => call(cluster.Get<IReport>($"call{index}")));
            var sent = await TryAsync(() => cluster.SendAsync(messages => messages.To<IReport>($"send{index}").Send(call)));

            Assert.Equal((index, code, code), (index, called?.Code, sent?.Code));
            Assert.Contains(sent?.Message ?? "", called?.Message ?? "", StringComparison.Ordinal);
        }

        await cluster.WaitUntilIdleAsync();
        Assert.Empty(cluster.Database.Tables.AllMail);
    }

    [Fact]
    public void Send_ToFakeMessages_IsRefusedLikeARealSend()
    {
        var mailbox = new FakeMessages().To<IReport>("a");

        var refusal = Assert.Throws<MeshException>(() => mailbox.Send(report => report.StartAsync(new('x', MaxText + 1))));

        Assert.Equal("value-too-large", refusal.Code);
    }

    private static async Task<MeshException?> TryAsync(Func<ValueTask> action) =>
        (MeshException?)await Record.ExceptionAsync(() => action().AsTask());

    public sealed record Folder(string Name, Folder? Inner);

    private sealed class Report : IWorkflowDefinition<string>
    {
        public Task RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) =>
            context.SleepAsync("pause", TimeSpan.FromDays(1), cancellationToken);
    }
}
