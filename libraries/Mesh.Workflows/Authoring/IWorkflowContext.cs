using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Mesh.Workflows;

/// <summary>
/// The operations of a workflow instance. Mesh records the outcome of each, so that the instance can continue on any node.
/// </summary>
/// <remarks>
/// Each operation has a name of 1 to 100 characters, which must be unique within the instance, or within one round of a loop. Build the
/// name from an ID if the code repeats, as in <c>$"ship {line.Id}"</c>. To combine operations, use <see cref="Task.WhenAll(Task[])"/> and
/// <see cref="RaceAsync"/>.
/// </remarks>
[SuppressMessage("Naming", "CA1716", Justification = "To is a keyword of Visual Basic only inside of statements.")]
[SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads differ in a required parameter.")]
public interface IWorkflowContext
{
    /// <summary>The key of the instance.</summary>
    string Key { get; }

    /// <summary>The time of the latest event that the method has seen. It is the same in each replay, and never decreases.</summary>
    DateTimeOffset Now { get; }

    /// <summary>The time for which a schedule has started this instance, even if it started late; null if no schedule has started it.</summary>
    DateTimeOffset? DueTime { get; }

    /// <summary>Runs code with side effects, retries it if it throws, and records its result.</summary>
    /// <remarks>
    /// <para>
    /// A step runs at least once: a node can fail after the step's effect and before its result is recorded. Pass
    /// <see cref="StepContext.Id"/> to other systems as an idempotency key. The step sees copies of the variables that it captures.
    /// </para>
    /// <para>
    /// The workflow's method never sees the original exception of a step, because a replay could not recreate it. To react to a
    /// particular exception, catch it inside the step, and throw a refusal with your own code. Tell refusals apart by their
    /// <c>Code</c>. In the method, their <c>Reason</c> is always <c>Unprocessable</c>, also for <c>MeshException.Forbidden</c>.
    /// </para>
    /// <para>
    /// All attempts share the objects that the step has captured, so create streams and requests inside the step. A step that returns
    /// normally after its token was canceled counts as a success, so do not swallow <c>OperationCanceledException</c>. The result must
    /// have no object cycle.
    /// </para>
    /// </remarks>
    /// <typeparam name="T">The result, of at most 128 KiB as JSON.</typeparam>
    /// <param name="name">The name of the operation.</param>
    /// <param name="body">The code. To fail without a retry, throw <see cref="MeshException.Refused(string, string)"/>.</param>
    /// <param name="options">The retries and the timeout; null for the defaults.</param>
    /// <param name="cancellationToken">
    /// Cancels <see cref="StepContext.CancellationToken"/>. The task still waits for a running attempt, and succeeds if that attempt does.
    /// </param>
    /// <exception cref="MeshException">The step's refusal, or <c>step-failed</c> after its last attempt.</exception>
    [OverloadResolutionPriority(3)] // an async lambda also fits the overloads with ValueTask, and new() also fits those with a token
    Task<T> StepAsync<T>(
        string name, Func<StepContext, Task<T>> body, StepOptions? options = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="StepAsync{T}(string, Func{StepContext, Task{T}}, StepOptions, CancellationToken)" path="/*[not(self::typeparam)]"/>
    [OverloadResolutionPriority(3)]
    Task StepAsync(string name, Func<StepContext, Task> body, StepOptions? options = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="StepAsync{T}(string, Func{StepContext, Task{T}}, StepOptions, CancellationToken)"/>
    [OverloadResolutionPriority(2)]
    Task<T> StepAsync<T>(
        string name, Func<StepContext, ValueTask<T>> body, StepOptions? options = null, CancellationToken cancellationToken = default) =>
        StepAsync(name, step => body(step).AsTask(), options, cancellationToken);

    /// <inheritdoc cref="StepAsync(string, Func{StepContext, Task}, StepOptions, CancellationToken)"/>
    [OverloadResolutionPriority(2)]
    Task StepAsync(
        string name, Func<StepContext, ValueTask> body, StepOptions? options = null, CancellationToken cancellationToken = default) =>
        StepAsync(name, step => body(step).AsTask(), options, cancellationToken);

    /// <inheritdoc cref="StepAsync{T}(string, Func{StepContext, Task{T}}, StepOptions, CancellationToken)"/>
    [OverloadResolutionPriority(2)]
    Task<T> StepAsync<T>(
        string name, Func<StepContext, T> body, StepOptions? options = null, CancellationToken cancellationToken = default) =>
        StepAsync(name, step => Task.FromResult(body(step)), options, cancellationToken);

    /// <inheritdoc cref="StepAsync(string, Func{StepContext, Task}, StepOptions, CancellationToken)"/>
    [OverloadResolutionPriority(2)]
    Task StepAsync(string name, Action<StepContext> body, StepOptions? options = null, CancellationToken cancellationToken = default) =>
        StepAsync(
            name,
            step =>
            {
                body(step);
                return Task.CompletedTask;
            },
            options,
            cancellationToken);

    /// <inheritdoc cref="StepAsync{T}(string, Func{StepContext, Task{T}}, StepOptions, CancellationToken)" path="/*[not(@name='options')]"/>
    [OverloadResolutionPriority(1)]
    Task<T> StepAsync<T>(string name, Func<StepContext, Task<T>> body, CancellationToken cancellationToken) =>
        StepAsync(name, body, options: null, cancellationToken);

    /// <inheritdoc cref="StepAsync{T}(string, Func{StepContext, Task{T}}, StepOptions, CancellationToken)" path="/*[not(@name='options' or self::typeparam)]"/>
    [OverloadResolutionPriority(1)]
    Task StepAsync(string name, Func<StepContext, Task> body, CancellationToken cancellationToken) =>
        StepAsync(name, body, options: null, cancellationToken);

    /// <inheritdoc cref="StepAsync{T}(string, Func{StepContext, Task{T}}, StepOptions, CancellationToken)" path="/*[not(@name='options')]"/>
    Task<T> StepAsync<T>(string name, Func<StepContext, ValueTask<T>> body, CancellationToken cancellationToken) =>
        StepAsync(name, body, options: null, cancellationToken);

    /// <inheritdoc cref="StepAsync{T}(string, Func{StepContext, Task{T}}, StepOptions, CancellationToken)" path="/*[not(@name='options' or self::typeparam)]"/>
    Task StepAsync(string name, Func<StepContext, ValueTask> body, CancellationToken cancellationToken) =>
        StepAsync(name, body, options: null, cancellationToken);

    /// <inheritdoc cref="StepAsync{T}(string, Func{StepContext, Task{T}}, StepOptions, CancellationToken)" path="/*[not(@name='options')]"/>
    Task<T> StepAsync<T>(string name, Func<StepContext, T> body, CancellationToken cancellationToken) =>
        StepAsync(name, body, options: null, cancellationToken);

    /// <inheritdoc cref="StepAsync{T}(string, Func{StepContext, Task{T}}, StepOptions, CancellationToken)" path="/*[not(@name='options' or self::typeparam)]"/>
    Task StepAsync(string name, Action<StepContext> body, CancellationToken cancellationToken) =>
        StepAsync(name, body, options: null, cancellationToken);

    /// <summary>Waits for a time. A sleeping instance needs no memory on any node.</summary>
    /// <param name="name">The name of the operation.</param>
    /// <param name="duration">
    /// The length of the wait, or <see cref="Timeout.InfiniteTimeSpan"/>. Any other negative value counts as zero.
    /// </param>
    /// <param name="cancellationToken">Ends the wait.</param>
    Task SleepAsync(string name, TimeSpan duration, CancellationToken cancellationToken = default);

    /// <summary>Waits until a point in time.</summary>
    /// <param name="name">The name of the operation.</param>
    /// <param name="time">The end of the wait, which may be in the past.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    Task SleepUntilAsync(string name, DateTimeOffset time, CancellationToken cancellationToken = default);

    /// <summary>Returns the oldest signal of a type that has not been received, and waits for one if there is none.</summary>
    /// <remarks>
    /// If several receives wait for one type, they get its signals in the order in which they began. To wait for a signal
    /// or something else, use a timeout or <see cref="RaceAsync"/>, and not <see cref="Task.WhenAny(Task[])"/>.
    /// </remarks>
    /// <typeparam name="T">The parameter type of a signal method of the contract.</typeparam>
    /// <param name="name">The name of the operation.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    Task<T> ReceiveAsync<T>(string name, CancellationToken cancellationToken = default)
        where T : class;

    /// <summary>Returns the oldest signal of a type that has not been received, or null if none arrives in time.</summary>
    /// <remarks>
    /// <para>
    /// A signal that was sent as a message before the timeout of a receive wins, even if an outage or a backlog delays its delivery.
    /// The same holds for a sleep, and for the answer of a call or a child. Mesh compares the sender's clock with the deadline. The
    /// timeout still wins if the message has failed and waits for its retry, or if a direct call or a step's result reaches the
    /// instance first. The total <c>Timeout</c> of a run always wins.
    /// </para>
    /// </remarks>
    /// <typeparam name="T">The parameter type of a signal method of the contract.</typeparam>
    /// <param name="name">The name of the operation.</param>
    /// <param name="timeout">
    /// The longest wait, or <see cref="Timeout.InfiniteTimeSpan"/>. With zero, only a signal that has already arrived is returned.
    /// </param>
    /// <param name="cancellationToken">Ends the wait.</param>
    Task<T?> ReceiveAsync<T>(string name, TimeSpan timeout, CancellationToken cancellationToken = default)
        where T : class;

    /// <summary>Returns the oldest request of a type that has not been received, and waits for one if there is none.</summary>
    /// <remarks>
    /// <para>
    /// A request that has no answer when the instance or the round of a loop ends is refused.
    /// </para>
    /// <para>
    /// Answer before the caller's deadline: receive in a parallel branch or a race, and show the result of long work in the view. A
    /// second answer blocks the instance, so check <c>IsAnswered</c> in a <c>catch</c> or <c>finally</c> block.
    /// </para>
    /// </remarks>
    /// <typeparam name="TRequest">The parameter type of a method of the contract that has a result.</typeparam>
    /// <typeparam name="TResult">The result of that method, of at most 128 KiB as JSON.</typeparam>
    /// <param name="name">The name of the operation.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    Task<IWorkflowRequest<TRequest, TResult>> ReceiveRequestAsync<TRequest, TResult>(
        string name, CancellationToken cancellationToken = default)
        where TRequest : class => ReceiveRequestAsync<TRequest, TResult>(name, Timeout.InfiniteTimeSpan, cancellationToken)!;

    /// <summary>Returns the oldest request of a type that has not been received, or null if none arrives in time.</summary>
    /// <typeparam name="TRequest">The parameter type of a method of the contract that has a result.</typeparam>
    /// <typeparam name="TResult">The result of that method, of at most 128 KiB as JSON.</typeparam>
    /// <param name="name">The name of the operation.</param>
    /// <param name="timeout">
    /// The longest wait, or <see cref="Timeout.InfiniteTimeSpan"/>. With zero, only a request that has already arrived is returned.
    /// </param>
    /// <param name="cancellationToken">Ends the wait.</param>
    Task<IWorkflowRequest<TRequest, TResult>?> ReceiveRequestAsync<TRequest, TResult>(
        string name, TimeSpan timeout, CancellationToken cancellationToken = default)
        where TRequest : class;

    /// <summary>Runs several contenders until the first one ends, and then ends the others. A losing receive takes no signal.</summary>
    /// <remarks>
    /// <para>
    /// A contender is one operation, or an async method with several operations. When the race has a winner, every sleep and receive of
    /// the contenders throws <see cref="OperationCanceledException"/>, and their token is canceled. The race then waits for their steps,
    /// calls and children. If the winner has thrown an exception, the race throws that exception. It also throws if a loser fails with
    /// an exception other than a cancellation. A loser that completes anyway is in <see cref="RaceWinner.AlsoCompleted"/>.
    /// </para>
    /// <para>
    /// Race only waits: a race cannot end before its work, and a loser cannot sleep in its compensation. If the first contender ends as
    /// canceled, but others complete, the race throws a <see cref="RaceCanceledException"/> with their results.
    /// </para>
    /// <para>
    /// The compiler drops the result of an <c>async</c> lambda that it converts to <c>Func&lt;CancellationToken, Task&gt;</c>. To keep such a
    /// result, pass <see cref="RaceContenders"/>. If you ask for a dropped result of a type that no contender returns, <c>TryGetResult</c> throws.
    /// </para>
    /// </remarks>
    /// <param name="contenders">The contenders. Each begins its operations itself, and passes its token to them.</param>
    /// <param name="cancellationToken">Ends the contenders in the same way as a winner does.</param>
    Task<RaceWinner> RaceAsync(IEnumerable<Func<CancellationToken, Task>> contenders, CancellationToken cancellationToken = default);

    /// <summary>Sets the view of the instance. The next commit stores a copy of it, without an entry in the history.</summary>
    /// <remarks>
    /// <para>
    /// If you add <c>SetView</c> to a workflow with running instances, each instance gets its view with its next event. Change the
    /// view's type as you change stored state.
    /// </para>
    /// <para>
    /// Only the workflow's method can set the view. To show the progress of a step, store a checkpoint.
    /// </para>
    /// </remarks>
    /// <typeparam name="TView">The type argument of the contract's <see cref="IWorkflowView{TView}"/>.</typeparam>
    /// <param name="view">The view, of at most 32 KiB as JSON.</param>
    void SetView<TView>(TView view)
        where TView : class;

    /// <summary>Returns a key of a service or of another workflow, to call it or to send it a message.</summary>
    /// <typeparam name="T">The contract of the service, which must use a store.</typeparam>
    /// <param name="key">The key.</param>
    IWorkflowTarget<T> To<T>(string key)
        where T : class;

    /// <inheritdoc cref="To{T}(string)" path="/*[not(self::param)]"/>
    /// <param name="reference">The service and the key.</param>
    [OverloadResolutionPriority(-1)]
    IWorkflowTarget<T> To<T>(MeshRef<T> reference)
        where T : class;

    /// <summary>Returns a target that gives each operation a new instance of a workflow, also in each round of a loop.</summary>
    /// <remarks>
    /// <para>
    /// The key of such a child starts with <see cref="Key"/> and a slash. To choose the key, use <see cref="To{T}(string)"/>.
    /// </para>
    /// <para>
    /// With a key that you choose, <c>RunAsync</c> returns the result of an existing instance with the same input, and does not run it
    /// again. If an earlier round of the same loop has started that child, the parent is blocked with <c>duplicate-child</c>.
    /// </para>
    /// </remarks>
    /// <typeparam name="T">The contract of the workflow.</typeparam>
    IWorkflowTarget<T> NewChild<T>()
        where T : class;

    /// <summary>Publishes an event once.</summary>
    /// <typeparam name="T">The event type.</typeparam>
    /// <param name="name">The name of the operation.</param>
    /// <param name="value">The event.</param>
    /// <param name="topicKey">The topic key; null for the key of the instance.</param>
    void Publish<T>(string name, T value, string? topicKey = null)
        where T : notnull;

    /// <summary>
    /// Guards a change of the code. Returns false for an instance that passed this place before the change was deployed, and otherwise
    /// true.
    /// </summary>
    /// <param name="name">The name of the change. Further calls with the same name return the same value.</param>
    bool IsChanged(string name);

    /// <summary>
    /// Repeats a body while a condition holds. After each round, Mesh replaces the round's history with the state that the round has
    /// returned, so the loop can run without end.
    /// </summary>
    /// <remarks>The status names an operation of a round with the loop and the round's number, as in <c>months[0]/payment</c>.</remarks>
    /// <typeparam name="TState">All that a round passes on, of at most 128 KiB as JSON.</typeparam>
    /// <param name="name">The name of the operation.</param>
    /// <param name="state">The state of the first round.</param>
    /// <param name="condition">Decides whether another round runs.</param>
    /// <param name="body">One round. It must use the context that it is given, and change nothing outside itself.</param>
    /// <returns>The state for which the condition was false.</returns>
    Task<TState> LoopAsync<TState>(
        string name, TState state, Func<TState, bool> condition, Func<IWorkflowContext, TState, Task<TState>> body);
}
