using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

/// <summary>A delayed message that becomes due, and is then replaced, while its service is paused.</summary>
public sealed class ReplacedWhilePausedTests(ITestOutputHelper output) : ClusterTest(output)
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [MeshService("drafts")]
    public interface IDrafts
    {
        Task Save(string text);
    }

    [Fact]
    public async Task Resume_DueMessageWasReplaced_RunsOnlyTheReplacement()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IDrafts, Drafts>());
        await cluster.SendAsync(messages => messages.To<IDrafts>("a").SendAfter(Minute, drafts => drafts.Save("old"), "save"));
        await cluster.WaitUntilIdleAsync();
        await cluster.PauseAsync(PauseTarget.Service("drafts"));
        await cluster.AdvanceAsync(2 * Minute);

        await cluster.SendAsync(messages => messages.To<IDrafts>("a").SendAfter(Minute, drafts => drafts.Save("new"), "save"));
        await cluster.ResumeAsync(PauseTarget.Service("drafts"));
        await cluster.WaitUntilIdleAsync();
        await cluster.AdvanceAsync(2 * Minute);

        Assert.Equal("new", string.Join(' ', Work.Started));
    }

    private sealed class Drafts(JobWork work) : IDrafts
    {
        public Task Save(string text)
        {
            work.Started.Enqueue(text);
            return Task.CompletedTask;
        }
    }
}
