using System.Text.Json;
using Mesh.Benchmarks.Contenders;

namespace Mesh.Benchmarks.Processes;

/// <summary>
/// The node's side of a <see cref="NodeProcess"/>: carries out the commands in its input, and ends when the input ends.
/// </summary>
/// <remarks>The input also ends when the controlling process ends, for whatever reason.</remarks>
internal static class NodeServer
{
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(3);

    /// <returns>Never: this exits the process, because what a contender leaves running would keep it alive.</returns>
    internal static async Task<int> RunAsync(IContender contender, ContenderPlace place, CancellationToken cancellation)
    {
        using var answers = new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true };
        Console.SetOut(Console.Error); // a contender's output must not mix with the answers
        using var commands = new CommandLines(Console.In);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation, commands.Ended);
        try
        {
            await using var node = new Ending(await contender.StartAsync(place, ended.Token), StopPatience);
            await node.Inner.ReadyAsync(ended.Token);
            Write(answers, new NodeIsReady());
            while (await commands.NextAsync() is { } line)
            {
                Write(answers, await DoAsync(line, node.Inner, ended.Token));
            }
        }
        catch (Exception fault) when (!ended.IsCancellationRequested)
        {
            Write(answers, new NodeHasFailed($"{fault}"));
            await commands.UntilEndAsync();
        }
        catch (Exception)
        {
            // ended before it was ready
        }

        Environment.Exit(0);
        return 0;
    }

    private static async Task<NodeAnswer> DoAsync(string line, IContenderNode node, CancellationToken cancellation)
    {
        try
        {
            return await JsonSerializer.Deserialize<NodeCommand>(line)!.RunAsync(node, cancellation);
        }
        catch (Exception fault)
        {
            return new NodeHasFailed($"{fault}");
        }
    }

    private static void Write(StreamWriter answers, NodeAnswer answer) =>
        answers.WriteLine(JsonSerializer.Serialize(answer));

    /// <summary>Disposes of a node, but waits only for a limited time.</summary>
    private sealed class Ending(IContenderNode inner, TimeSpan patience) : IAsyncDisposable
    {
        internal IContenderNode Inner => inner;

        public async ValueTask DisposeAsync()
        {
            try
            {
                await Task.Run(() => inner.DisposeAsync().AsTask()).WaitAsync(patience);
            }
            catch (TimeoutException)
            {
                // the process ends anyway
            }
        }
    }
}
