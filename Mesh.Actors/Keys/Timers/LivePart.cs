using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>What one call does with the live objects, the timers and the activation of its key.</summary>
internal sealed class LivePart : WorkPart, IKeyActivation
{
    private readonly ActiveKey _key;
    private readonly KeyState _state;
    private readonly RequestAccess _access;
    private TimerChanges? _timers;
    private bool _keepsActive;
    private volatile bool _hasUsedObjects;
    private bool _isKeyDeleted;

    private LivePart(UnitOfWork work) =>
        (_key, _state, _access, _keepsActive) = ((ActiveKey)work.ActiveKey!, work.Target, work.Access, work.Target.KeepsActive);

    public bool KeepActive
    {
        get
        {
            _access.ThrowIfEnded();
            return _keepsActive;
        }

        set
        {
            _access.ThrowIfReadOnly("KeepActive cannot be changed");
            _keepsActive = value;
        }
    }

    private TimerChanges Timers => _timers ?? LazyInitializer.EnsureInitialized(ref _timers, () => new(_access, _key.Timers.GetNames));

    /// <summary>Requires <see cref="ServiceNeeds.LiveKey"/>.</summary>
    public static LivePart Get(UnitOfWork work) => work.GetPart(static work => new LivePart(work));

    public ILocal<T> CreateLocal<T>()
        where T : class => new Local<T>(this);

    public void SetTimer(string name, TimerSetting? setting) => Timers.Set(name, setting);

    public void OnKeyDeleted()
    {
        Timers.StopAll();
        (_keepsActive, _isKeyDeleted) = (false, true);
    }

    /// <summary>Covers the timers and <see cref="KeepActive"/>. Live objects belong to no transaction.</summary>
    public override Undo Mark()
    {
        var (marked, undoTimers) = ((_keepsActive, _isKeyDeleted), Timers.Mark());
        return () =>
        {
            undoTimers();
            (_keepsActive, _isKeyDeleted) = marked;
        };
    }

    public override void Apply()
    {
        if (_isKeyDeleted)
        {
            _key.OnDeleted(_state);
        }
        else if (_hasUsedObjects)
        {
            _key.OnObjectsUsed(_state);
        }

        if (_timers is { IsEmpty: false } timers)
        {
            _state.AfterCommit(() => _key.Timers.Apply(timers));
            if (timers.AddsTimer)
            {
                _state.EndBatch(); // later calls must count the timer toward the limit
            }
        }

        if (_keepsActive != _state.KeepsActive)
        {
            _state.KeepsActive = _keepsActive;
            _state.AfterCommit(() => _key.IsKept = _keepsActive);
        }
    }

    public override ValueTask EndAsync(bool wasAccepted)
    {
        if (_hasUsedObjects && !wasAccepted)
        {
            _key.DropStaleObjects();
        }

        return default;
    }

    private LiveObjects UseObjects()
    {
        _access.ThrowIfReadOnly("A live object cannot be used");
        _hasUsedObjects = true;
        return _key.Objects;
    }

    private sealed class Local<T>(LivePart part) : ILocal<T>
        where T : class
    {
        public T Value => part.UseObjects().Find<T>() ?? part.UseObjects().Create<T>();

        public bool IsCreated => part.UseObjects().Find<T>() is not null;

        public T GetOrCreate(Func<T> create)
        {
            ArgumentNullException.ThrowIfNull(create);
            return part.UseObjects().Find<T>() ?? Keep(create());
        }

        public async ValueTask<T> GetOrCreateAsync(Func<ValueTask<T>> create)
        {
            ArgumentNullException.ThrowIfNull(create);
            return part.UseObjects().Find<T>() ?? Keep(await create().ConfigureAwait(false));
        }

        public void Reset() => part.UseObjects().Drop(typeof(T));

        private T Keep(T? value)
        {
            var created = new ServiceInstance(
                value ?? throw new InvalidOperationException($"The delegate that creates the live object {TypeNames.Of(typeof(T))} returned null."),
                IsDisposable: true,
                Scope: null);
            try
            {
                return part.UseObjects().Add<T>(created);
            }
            catch (InvalidOperationException) // the request has ended meanwhile
            {
                part._key.Objects.Dispose(typeof(T), created);
                throw;
            }
        }
    }
}
