namespace Mesh.Workflows.Tests;

/// <summary>Applications implement Mesh's interfaces in their own fakes and decorators, so a new member needs a default body.</summary>
public sealed class ApplicationFakeTests
{
    [Fact]
    public async Task Context_WithOnlyTheMembersOfRelease13_ThrowsForTheNewOnes()
    {
        IWorkflowContext context = new Release13Context();

        Assert.Throws<NotSupportedException>(() => context.SetView(new CaseView("anna", CaseStage.Open)));
        await Assert.ThrowsAsync<NotSupportedException>(() => context.ReceiveRequestAsync<Withdrawal, int>("withdrawal"));
        await Assert.ThrowsAsync<NotSupportedException>(() => context.RaceAsync([_ => Task.CompletedTask]));
    }

    /// <summary>Add no member to this class.</summary>
    private sealed class Release13Context : IWorkflowContext
    {
        public string Key => "";

        public DateTimeOffset Now => default;

        public Task<T> StepAsync<T>(
            string name, Func<StepContext, Task<T>> body, StepOptions? options = null, CancellationToken cancellationToken = default) =>
            body(new(name, 1, cancellationToken));

        public Task StepAsync(
            string name, Func<StepContext, Task> body, StepOptions? options = null, CancellationToken cancellationToken = default) =>
            body(new(name, 1, cancellationToken));

        public Task SleepAsync(string name, TimeSpan duration, CancellationToken cancellationToken = default) => Task.CompletedTask;

        public Task SleepUntilAsync(string name, DateTimeOffset time, CancellationToken cancellationToken = default) => Task.CompletedTask;

        public Task<T> ReceiveAsync<T>(string name, CancellationToken cancellationToken = default)
            where T : class => throw new InvalidOperationException();

        public Task<T?> ReceiveAsync<T>(string name, TimeSpan timeout, CancellationToken cancellationToken = default)
            where T : class => throw new InvalidOperationException();

        public IWorkflowTarget<T> To<T>(string key)
            where T : class => throw new InvalidOperationException();

        public IWorkflowTarget<T> To<T>(MeshRef<T> reference)
            where T : class => throw new InvalidOperationException();

        public void Publish<T>(string name, T value, string? topicKey = null)
            where T : notnull => throw new InvalidOperationException();

        public bool IsChanged(string name) => true;

        public Task<TState> LoopAsync<TState>(
            string name, TState state, Func<TState, bool> condition, Func<IWorkflowContext, TState, Task<TState>> body) =>
            body(this, state);
    }
}
