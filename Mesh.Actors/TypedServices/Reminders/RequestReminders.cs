using System.Text.Json;

namespace Mesh.TypedServices;

/// <summary>The reminders of a key as one request sees and changes them; also the <see cref="IReminders{T}"/> of its service.</summary>
internal abstract class RequestReminders
{
    /// <summary>The longest name.</summary>
    public const int MaxNameLength = 100;

    /// <summary>The reminders after the request's changes.</summary>
    public abstract ReminderSet Current { get; }

    /// <summary>Cancels all reminders.</summary>
    public abstract void CancelAll();

    /// <summary>Returns an object that <see cref="Begin"/> can be called on, for the reminders of a service.</summary>
    /// <param name="contract">The contract of the service.</param>
    public static RequestReminders Of(ServiceContract contract) =>
        (RequestReminders)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(contract.Type), contract.Json)!;

    /// <summary>Returns the reminders for one request.</summary>
    /// <param name="access">Whether it may change them.</param>
    /// <param name="before">The reminders before the request.</param>
    /// <param name="version">The key's version.</param>
    /// <param name="clock">The clock for relative due times.</param>
    /// <param name="maxBytes">The most bytes that the arguments of a reminder may have.</param>
    /// <param name="newId">Returns the id of one that is set; null for none.</param>
    public abstract RequestReminders Begin(
        RequestAccess access, ReminderSet before, long version, TimeProvider clock, int maxBytes, Func<Guid?>? newId = null);

    private sealed class Typed<T>(JsonSerializerOptions json) : RequestReminders, IReminders<T>
        where T : class
    {
        private readonly Lock _gate = new();
        private RequestAccess _access = null!; // these are set in each copy
        private TimeProvider _clock = null!;
        private int _maxBytes;
        private long _version;
        private Func<Guid?>? _newId;
        private volatile ReminderSet _current = ReminderSet.Empty;

        public override ReminderSet Current
        {
            get
            {
                lock (_gate)
                {
                    return _current;
                }
            }
        }

        public IReadOnlyDictionary<string, DateTimeOffset> All
        {
            get
            {
                _access.ThrowIfEnded();
                return _current.All.ToDictionary(one => one.Key, one => one.Value.Due);
            }
        }

        public override RequestReminders Begin(
            RequestAccess access, ReminderSet before, long version, TimeProvider clock, int maxBytes, Func<Guid?>? newId) =>
            new Typed<T>(json)
            {
                _access = access,
                _current = before,
                _version = version,
                _clock = clock,
                _maxBytes = maxBytes,
                _newId = newId,
            };

        public void Set(string name, DateTimeOffset due, Func<T, ValueTask> call)
        {
            Check(name);
            var recorded = RecordedCall.Of(call, _maxBytes, json);
            var time = DateTimeOffset.FromUnixTimeMilliseconds(due.ToUnixTimeMilliseconds()); // the precision of the databases
            var reminder = new StoredReminder(time, recorded.Method, JsonSerializer.Deserialize<JsonElement>(recorded.Arguments))
            {
                Id = _newId?.Invoke(),
                SetIn = _version,
            };
            Change(all => all.Set(name, reminder));
        }

        public void Set(string name, TimeSpan after, Func<T, ValueTask> call)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(after, TimeSpan.Zero);
            Set(name, _clock.GetUtcNow() + after, call);
        }

        public bool Cancel(string name)
        {
            ArgumentNullException.ThrowIfNull(name);
            return Change(all => all.Remove(name));
        }

        public override void CancelAll() => Change(all => all.RemoveAll());

        private bool Change(Func<ReminderSet, ReminderSet> change)
        {
            lock (_gate)
            {
                _access.ThrowIfReadOnly("Reminders cannot be changed");
                var before = _current;
                _current = change(before);
                return _current != before;
            }
        }

        private static void Check(string name)
        {
            ArgumentNullException.ThrowIfNull(name);
            if (name.Length is 0 or > MaxNameLength || RequestKey.FaultOf(name) is not null)
            {
                throw new ArgumentException(
                    $"Invalid reminder name of {name.Length} characters. The name must be 1 to {MaxNameLength} characters of valid "
                    + "Unicode.", nameof(name));
            }
        }
    }
}
