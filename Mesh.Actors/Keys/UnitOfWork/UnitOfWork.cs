using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>
/// Everything that one method call or hook changes: the state, and a <see cref="WorkPart"/> for each other feature that the call uses.
/// The service's code may use this object from several threads.
/// </summary>
internal sealed class UnitOfWork : CallChanges
{
    private readonly KeyFeatures _features;
    private volatile WorkPart? _firstPart; // a linked list in the order of creation, which is extended under the lock of Access
    private Action? _onCommitted;
    private Dictionary<WorkPart, Undo>? _initialMarks; // of the parts that were created after the first savepoint
    private bool _keepsState; // in a rollback
    private bool _isAccepted;

    public UnitOfWork(KeyFeatures features, ServiceContract contract, in Request request, CallTarget target, bool isReadOnly)
    {
        _features = features;
        Contract = contract;
        Key = request.Key!;
        Kind = request.Kind;
        TimeLeft = request.TimeLeft;
        Target = target.State!;
        ActiveKey = target.ActiveKey;
        Access = new(isReadOnly);
        State = Target.Begin(isReadOnly, this);
    }

    public ServiceContract Contract { get; }

    public string Key { get; }

    public RequestKind Kind { get; }

    /// <summary>The time that the call had left when it began.</summary>
    public TimeSpan TimeLeft { get; }

    /// <summary>Receives the accepted changes: a working copy of a stored key, or the key in memory.</summary>
    public KeyState Target { get; }

    /// <summary>Null unless the service has <see cref="ServiceNeeds.LiveKey"/>.</summary>
    public IActiveKey? ActiveKey { get; }

    /// <summary>Null unless the service has <see cref="ServiceNeeds.Scope"/>.</summary>
    public CallScope? Scope { get; set; }

    /// <summary>Tells every part whether the call is read-only or has ended.</summary>
    public RequestAccess Access { get; }

    /// <inheritdoc/>
    public override RequestState State { get; }

    /// <summary>Returns the part of a type, which is created on first use.</summary>
    public T GetPart<T>(Func<UnitOfWork, T> create)
        where T : WorkPart
    {
        lock (Access)
        {
            if (FindPart<T>() is not { } part)
            {
                part = create(this);
                Append(part);
                _initialMarks?.Add(part, MarkPart(part));
            }

            return part;
        }
    }

    /// <summary>Returns the part of a type; null if the call has not used it.</summary>
    public T? FindPart<T>()
        where T : WorkPart
    {
        for (var part = _firstPart; part is not null; part = part.Next)
        {
            if (part is T found)
            {
                return found;
            }
        }

        return null;
    }

    /// <summary>Runs a brief action when the call's changes are known to be stored, and never otherwise.</summary>
    public void OnCommitted(Action action)
    {
        lock (Access)
        {
            Access.ThrowIfReadOnly("Nothing can be committed");
            _onCommitted += action;
        }
    }

    /// <summary>Creates a savepoint. Returns a function that undoes what the call changes and sends from now on.</summary>
    /// <param name="keepsState">Whether the function discards only messages and events.</param>
    public Undo Mark(bool keepsState)
    {
        var marks = new Dictionary<WorkPart, Undo>();
        lock (Access)
        {
            _initialMarks ??= [];
            _keepsState = keepsState;
        }

        for (var part = _firstPart; part is not null; part = part.Next)
        {
            marks[part] = MarkPart(part);
        }

        var undoState = _keepsState ? null : State.Mark();
        return () =>
        {
            undoState?.Invoke();
            for (var part = _firstPart; part is not null; part = part.Next)
            {
                (marks.GetValueOrDefault(part) ?? _initialMarks[part])();
            }
        };
    }

    /// <summary>Called by the state when the service clears it.</summary>
    public void OnStateCleared()
    {
        foreach (var feature in _features.All)
        {
            feature.OnStateCleared(this);
        }
    }

    /// <summary>Called by the state when the service deletes the key.</summary>
    public void OnKeyDeleted()
    {
        foreach (var feature in _features.All)
        {
            feature.OnKeyDeleted(this);
        }
    }

    /// <inheritdoc/>
    public override Exception? FindCause(Exception exception)
    {
        for (var part = _firstPart; part is not null; part = part.Next)
        {
            if (part.FindCause(exception) is { } cause)
            {
                return cause;
            }
        }

        return null;
    }

    /// <inheritdoc/>
    public override async ValueTask PrepareAsync(CancellationToken cancellationToken)
    {
        for (var part = Access.IsReadOnly ? null : _firstPart; part is not null; part = part.Next)
        {
            await part.PrepareAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public override void Accept()
    {
        lock (Access)
        {
            Access.End(); // first, so that a later change throws instead of being lost
        }

        for (var part = _firstPart; part is not null; part = part.Next)
        {
            part.Validate();
        }

        State.Accept(); // the last step that can throw, and the first that changes the key
        _isAccepted = true;
        if (Access.IsReadOnly)
        {
            return; // a writer may be changing the key at the same time
        }

        for (var part = _firstPart; part is not null; part = part.Next)
        {
            part.Apply();
        }

        if (_onCommitted is not null)
        {
            Target.AfterCommit(_onCommitted);
        }
    }

    /// <inheritdoc/>
    public override async ValueTask EndAsync()
    {
        Access.End();
        State.End();
        for (var part = _firstPart; part is not null; part = part.Next)
        {
            await part.EndAsync(_isAccepted).ConfigureAwait(false);
        }
    }

    private Undo MarkPart(WorkPart part) => _keepsState ? part.MarkSends() : part.Mark();

    private void Append(WorkPart part)
    {
        if (_firstPart is not { } last)
        {
            _firstPart = part;
            return;
        }

        while (last.Next is not null)
        {
            last = last.Next;
        }

        last.Next = part;
    }
}
