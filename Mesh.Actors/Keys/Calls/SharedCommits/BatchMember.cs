namespace Mesh.Keys;

/// <summary>A call whose answer a <see cref="CallBatch{TState}"/> holds back. Only the first answer counts.</summary>
internal sealed class BatchMember<TState>(PendingCall<TState> call)
    where TState : class, new()
{
    private readonly TaskCompletionSource<Reply> _answer = new(); // continuations run inline: they only send the answer

    public PendingCall<TState> Call => call;

    /// <summary>The call's trace span and call chain, for steps that the batch takes on its behalf.</summary>
    public ExecutionContext? Context { get; } = ExecutionContext.Capture();

    public Task<Reply> Completion => _answer.Task;

    public void Answer(in Reply reply) => _answer.TrySetResult(reply);

    public void Fail(Exception exception) => _answer.TrySetException(exception);

    /// <summary>Passes on what the method has returned or thrown.</summary>
    public void AnswerWithOutcome()
    {
        if (call.Exception is { } thrown)
        {
            Fail(thrown.SourceException);
        }
        else
        {
            Answer(call.Reply);
        }
    }
}
