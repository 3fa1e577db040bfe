using System.Text.Json.Nodes;
using System.Threading.Channels;
using Mesh.Inspection;
using Mesh.Inspection.Protocol;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Administration;

/// <summary>A test of the sessions of a node that has a palette for these tests.</summary>
public abstract class SessionTest : IAsyncLifetime
{
    private static readonly ArgumentDefinition Nodes =
        ArgumentDefinition.Switch("node", "a node", null, "-n", "--node") with { AllowMultiple = true };

    private protected FakeTimeProvider Clock { get; } = new();

    /// <summary>The lines that <c>test follow</c> and <c>test wait</c> answer with.</summary>
    private protected Channel<string> Feed { get; } = Channel.CreateUnbounded<string>();

    private protected TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private protected TaskCompletionSource Cancelled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private protected InspectionNode Node { get; private set; } = null!;

    public async Task InitializeAsync() => Node = await InspectionNode.StartAsync(services => services
        .Replace(ServiceDescriptor.Singleton<TimeProvider>(Clock))
        .AddSingleton(new Palette("test", "What only this test needs.",
        [
            new("follow", "The feed.", [], Follow) { Streams = true },
            new("wait", "The feed, with a limit.", [], Follow),
            new("work", "The feed as progress.", [], context => Follow(context).Select(line => line with { Document = null }))
            {
                ReportsProgress = true,
            },
            new("many", "Many lines.", [ArgumentDefinition.Positional("count", "how many")], Many),
            new("break", "Throws.", [], _ => throw new InvalidDataException("out of\nrange")),
            new("wide", "One long line.", [], _ => Lines(new string('x', 8_001))),
            new("halves", "Halves of surrogate pairs.", [], _ => Lines(new string('x', 7_999) + "🐞", "\ud83d")),
            new("hostile", "Says what a terminal would obey.", [], _ => Lines("\u001b]0;owned\u0007", "two\r\nlines")),
            new("long", "A document of more than a frame.", [], _ => Output.Only(new string('ж', 100_000))),
            new("table", "A table, and a line after it.", [], _ => Output.Only(new JsonObject { ["a"] = 1 }, Table())),
            new("node", "Nodes.", [Nodes], context => Output.Lines(context.Arguments.Values("node"))),
        ])));

    public async Task DisposeAsync() => await Node.DisposeAsync();

    private protected async Task<RawClient> ConnectAsync()
    {
        var client = await Node.ConnectAsync();
        await client.GreetAsync();
        return client;
    }

    private protected static string Text(CommandResponse response) => Assert.Single(Assert.Single(response.Parts).Line!.Value).Text;

    private async IAsyncEnumerable<Output> Follow(CommandContext context)
    {
        Started.TrySetResult();
        try
        {
            await foreach (var line in Feed.Reader.ReadAllAsync(context.Cancellation))
            {
                yield return line;
            }
        }
        finally
        {
            if (context.Cancellation.IsCancellationRequested)
            {
                Cancelled.TrySetResult();
            }
        }
    }

    private static IAsyncEnumerable<Output> Many(CommandContext context) => Output.Lines(Enumerable
        .Range(1, int.Parse(context.Arguments.Required("count"), null))
        .Select(i => $"line {i}"));

    private static IEnumerable<OutputPart> Table() =>
    [
        .. Output.Table([new("NODE"), new("COUNT", ToTheRight: true)], [["a", "1"], ["longer", "20"]]),
        Output.LineOf("and so on"),
    ];

    private static IAsyncEnumerable<Output> Lines(params string[] lines) => Output.Lines(lines);
}
