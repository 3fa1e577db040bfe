namespace Mesh.Keys;

/// <summary>Provides <see cref="IReminders{T}"/>.</summary>
internal sealed class ReminderFeature : IKeyFeature
{
    public IEnumerable<ParameterBinding> Bindings =>
        [new(typeof(IReminders<>), ServiceNeeds.Store, Bind) { ActsOnlyThroughCommit = true, NamesOwnContract = true }];

    public void OnKeyDeleted(UnitOfWork work)
    {
        if (work.Target is IKeyReminders)
        {
            ReminderPart.Get(work).CancelAll();
        }
    }

    private static ParameterFactory Bind(ParameterSite site)
    {
        var prototype = RequestReminders.CreatePrototype(site.Contract);
        return (in call) => ReminderPart.Get(call.Work).GetReminders(prototype);
    }
}

/// <summary>The reminders of a key, as one call changes them.</summary>
internal sealed class ReminderPart(IKeyReminders key, RequestAccess access) : WorkPart
{
    private ReminderSet _before = key.Reminders;
    private RequestReminders? _reminders; // null if the call only deletes the key

    private ReminderSet Current => _reminders?.Current ?? _before;

    /// <summary>Requires <see cref="ServiceNeeds.Store"/>.</summary>
    public static ReminderPart Get(UnitOfWork work) =>
        work.GetPart(static work => new ReminderPart((IKeyReminders)work.Target, work.Access));

    /// <param name="prototype">The result of <see cref="RequestReminders.CreatePrototype"/> for the service.</param>
    public RequestReminders GetReminders(RequestReminders prototype) => _reminders ??= key.BeginReminders(prototype, access, _before);

    public void CancelAll()
    {
        _before = _before.RemoveAll();
        _reminders?.CancelAll();
    }

    public override void Apply() => key.Reminders = Current;

    /// <inheritdoc/>
    public override Undo Mark()
    {
        var marked = Current;
        return () =>
        {
            _before = marked;
            _reminders?.Restore(marked);
        };
    }
}

/// <summary>A <see cref="KeyState"/> that has reminders.</summary>
internal interface IKeyReminders
{
    ReminderSet Reminders { get; set; }

    /// <summary>Calls <see cref="RequestReminders.Begin"/> with the key's version, clock and limits.</summary>
    RequestReminders BeginReminders(RequestReminders prototype, RequestAccess access, ReminderSet before);
}
