using Mesh.TestKit.Tests.Background;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Sending;

/// <summary>A named message sends itself again. Its first attempt waits for the test, and then follows a script.</summary>
public sealed class MessageChainTests(ITestOutputHelper output) : JobClusterTest(output)
{
    private const string Name = "tick";

    [MeshService("tickers")]
    public interface ITicker
    {
        Task Tick(string script);
    }

    [MeshService("winders")]
    public interface IWinder
    {
        Task Wind(string word);
    }

    [Theory]
    [InlineData(false, "send")]
    [InlineData(true, "send")]
    [InlineData(false, "cancel send")]
    [InlineData(true, "cancel send")]
    [InlineData(false, "call:send")]
    [InlineData(true, "call:send")]
    public async Task CancelMessage_DuringAnAttemptThatSendsItsName_EndsTheChain(bool isStateful, string script)
    {
        await StartChainAsync(isStateful, script);

        await SendAsync(messages => Write(messages, "cancel"));

        Assert.Equal(1, await CountRoundsAsync());
    }

    [Theory]
    [InlineData(false, "send")]
    [InlineData(true, "cancel send")]
    [InlineData(true, "call:cancel call:send")]
    public async Task CancelMessage_OfAnotherName_LeavesTheNextRound(bool isStateful, string script)
    {
        await StartChainAsync(isStateful, script);

        await SendAsync(messages => messages.To<ITicker>("a").CancelMessage("other"));
        await SendAsync(messages => messages.Job<ITicker>("a").Cancel());

        Assert.Equal(2, await CountRoundsAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task CancelMessage_AndThenAnotherSendersMessage_RunsOnlyThatMessage(bool isStateful)
    {
        await StartChainAsync(isStateful, "send");

        await SendAsync(messages =>
        {
            Write(messages, "cancel");
            messages.To<ITicker>("a").SendAfter(Minute, ticker => ticker.Tick("restart"), Name);
        });

        Assert.Equal(2, await CountRoundsAsync());
        Assert.Equal("restart", Work.Started.Last());
    }

    private static void Write(IMessages messages, string word)
    {
        if (word == "cancel")
        {
            messages.To<ITicker>("a").CancelMessage(Name);
        }
        else if (word == "send")
        {
            messages.To<ITicker>("a").SendAfter(Minute, ticker => ticker.Tick("next"), Name);
        }
    }

    private static async Task TickAsync(JobWork work, IMesh mesh, string script, Func<string, Task> write)
    {
        work.Started.Enqueue(script);
        await work.Run("hold", CancellationToken.None);
        foreach (var word in script.Split(' '))
        {
            await (word.Split(':') is ["call", var forwarded] ? mesh.Get<IWinder>(forwarded).Wind(forwarded) : write(word));
        }
    }

    private async Task StartChainAsync(bool isStateful, string script)
    {
        await StartReportsAsync(
            configure: mesh => (isStateful ? mesh.AddService<ITicker, StatefulTicker>() : mesh.AddService<ITicker, StatelessTicker>())
                .AddService<IWinder, Winder>(),
            nodes: 2);
        await SendAsync(messages => messages.To<ITicker>("a").SendAfter(TimeSpan.Zero, ticker => ticker.Tick(script), Name));
        await WaitForStartsAsync(1);
    }

    private async Task<int> CountRoundsAsync()
    {
        await ReleaseAsync();
        await Cluster.AdvanceAsync(3 * Minute);
        Assert.Empty(Cluster.Database.Tables.AllMail);
        return Work.Started.Count;
    }

    private sealed class StatelessTicker(JobWork work, IMesh mesh) : ITicker
    {
        public Task Tick(string script) => TickAsync(work, mesh, script, word => mesh.SendAsync(messages => Write(messages, word)).AsTask());
    }

    private sealed class StatefulTicker(JobWork work, IMesh mesh, IMessages messages, IState<FinishedJobs> state) : ITicker
    {
        public Task Tick(string script) => TickAsync(work, mesh, script, word =>
        {
            state.Value = new() { Names = state.Value.Names.Add(word) };
            Write(messages, word);
            return Task.CompletedTask;
        });
    }

    private sealed class Winder(IMesh mesh) : IWinder
    {
        public async Task Wind(string word) => await mesh.SendAsync(messages => Write(messages, word));
    }
}
