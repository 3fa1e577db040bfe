using System.Collections.Concurrent;
using Mesh.Administration;
using Mesh.Inspection;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

[MeshService("post")]
public interface IPost
{
    ValueTask Deliver(string text);

    ValueTask Remind(string text);

    ValueTask RemindDaily(string text);
}

/// <summary>What a delivery does. A text that starts with <c>bad</c> fails while <see cref="IsBroken"/> is set.</summary>
public sealed class PostOffice
{
    public bool IsBroken { get; set; } = true;

    public TaskCompletionSource Gate { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ConcurrentQueue<string> Begun { get; } = new();

    public ConcurrentQueue<string> Delivered { get; } = new();

    public async Task DeliverAsync(string text)
    {
        Begun.Enqueue(text);
        await (text == "slow" ? Gate.Task : Task.CompletedTask);
        if (IsBroken && text.StartsWith("bad", StringComparison.Ordinal))
        {
            throw new InvalidOperationException("See the inner exception.", new IOException($"secret cause of {text}"));
        }

        Delivered.Enqueue(text);
    }
}

public sealed class PostService(PostOffice office, IReminders<IPost> reminders) : IPost
{
    public async ValueTask Deliver(string text) => await office.DeliverAsync(text);

    public ValueTask Remind(string text)
    {
        reminders.Set(text, TimeSpan.FromHours(1), post => post.Deliver(text));
        return default;
    }

    public ValueTask RemindDaily(string text)
    {
        reminders.Every(text, TimeSpan.FromDays(1), post => post.Deliver(text));
        return default;
    }
}

/// <summary>A cluster with the service <c>post</c> and the workflow <c>job</c>, as an operator sees it.</summary>
public abstract class BackgroundWorkTest : WorkflowTest
{
    protected const string DeliverFrame = "Mesh.Workflows.Tests.PostOffice.DeliverAsync";

    protected BackgroundWorkTest(ITestOutputHelper output)
        : base(output)
    {
        Configure = mesh => mesh.AddService<IPost, PostService>().AddLimit("carrier", limit => limit.Concurrency = 1);
        AddServices = services => services.AddSingleton(Office);
    }

    protected PostOffice Office { get; } = new();

    protected IMeshBackground Background => Cluster.Nodes[0].Services.GetRequiredService<IMeshBackground>();

    public override Task DisposeAsync()
    {
        Office.Gate.TrySetResult();
        return base.DisposeAsync();
    }

    protected static BackgroundFilter Select(string name, BackgroundState state) => new() { Name = name, State = state };

    /// <summary>The duration of running work includes the real time that the test has taken.</summary>
    protected static void AssertBegan(DateTimeOffset began, BackgroundItem running) =>
        Assert.InRange(running.Since!.Value, began.AddMinutes(-30), began);

    protected async Task<IReadOnlyList<BackgroundItem>> ListAsync(string name, BackgroundState state) =>
        (await Background.ListAsync(Select(name, state))).Items;

    /// <summary>Returns the six counts in the order of <see cref="BackgroundState"/>, such as <c>0 2 1 0 0 0</c>.</summary>
    protected async Task<string> CountAsync(string name)
    {
        var summary = (await Background.GetOverviewAsync()).Summaries.Single(summary => summary.Name == name);
        return string.Join(' ', Enum.GetValues<BackgroundState>().Select(state => summary.Counts[state].Value));
    }

    protected Task WaitForCountsAsync(string name, string expected)
    {
        var counts = "";
        return Eventually.Async(async () => (counts = await CountAsync(name)) == expected, () => $"the counts are {counts}", Timeout);
    }

    /// <summary>Runs a command of <c>pbm</c>, and returns its text. A failure is the last line.</summary>
    protected async Task<string> RunAsync(string command, params (string Name, string Value)[] arguments)
    {
        var definition = BackgroundPalette.Create().Commands.Append(ExplainCommand.Definition).Single(known => known.Name == command);
        var bound = CommandArguments.Bind(
            definition.Describe(), [.. arguments.Select(given => new ArgumentValue(given.Name, given.Value))], out _);
        var lines = new List<string>();
        try
        {
            await foreach (var output in definition.Handler(new(bound!, Cluster.Nodes[0].Services, default)))
            {
                lines.AddRange(output.Parts.Select(part => string.Join(' ', (part.Line ?? part.Row ?? []).Select(span => span.Text))));
            }
        }
        catch (CommandFailedException exception)
        {
            lines.Add(exception.Message);
        }

        return string.Join(' ', string.Join(' ', lines).Split(' ', StringSplitOptions.RemoveEmptyEntries));
    }
}
