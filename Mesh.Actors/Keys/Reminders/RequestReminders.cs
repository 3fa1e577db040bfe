using System.Text;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>The reminders of a key as one request sees and changes them; also the <see cref="IReminders{T}"/> of its service.</summary>
internal abstract class RequestReminders
{
    /// <summary>The maximum length of a reminder's name.</summary>
    public const int MaxNameLength = 100;

    /// <summary>The reminders after the request's changes.</summary>
    public abstract ReminderSet Current { get; }

    /// <summary>Replaces the request's changes with an earlier value of <see cref="Current"/>.</summary>
    public abstract void Restore(ReminderSet reminders);

    /// <summary>Cancels all reminders.</summary>
    public abstract void CancelAll();

    /// <summary>Sets a reminder for a call that is already recorded.</summary>
    public abstract void Set(string name, DateTimeOffset due, StoredCall call);

    /// <summary>Creates the prototype from which <see cref="Begin"/> creates the reminders of each request to a service.</summary>
    public static RequestReminders CreatePrototype(ServiceContract contract) =>
        (RequestReminders)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(contract.Type), contract)!;

    /// <summary>Returns the reminders for one request.</summary>
    /// <param name="access">Whether the request may change the reminders.</param>
    /// <param name="before">The reminders before the request.</param>
    /// <param name="version">The key's version.</param>
    /// <param name="clock">The clock for relative due times.</param>
    /// <param name="maxBytes">The maximum size of a reminder's arguments.</param>
    /// <param name="newId">Creates the id of a new reminder; null if reminders get no id.</param>
    public abstract RequestReminders Begin(
        RequestAccess access, ReminderSet before, long version, TimeProvider clock, int maxBytes, Func<Guid>? newId = null);

    private sealed class Typed<T>(ServiceContract contract) : RequestReminders, IReminders<T>
        where T : class
    {
        private readonly Lock _gate = new();
        private RequestAccess _access = null!; // these are set in each copy
        private TimeProvider _clock = null!;
        private int _maxBytes;
        private long _version;
        private Func<Guid>? _newId;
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
                return _current.All
                    .ToDictionary(entry => entry.Key, entry => entry.Value.Due);
            }
        }

        public override RequestReminders Begin(
            RequestAccess access, ReminderSet before, long version, TimeProvider clock, int maxBytes, Func<Guid>? newId) =>
            new Typed<T>(contract)
            {
                _access = access,
                _current = before,
                _version = version,
                _clock = clock,
                _maxBytes = maxBytes,
                _newId = newId,
            };

        public void Set(string name, DateTimeOffset due, Func<T, ValueTask> call) => Set(name, due, call, schedule: null);

        public void Every(string name, TimeSpan period, Func<T, ValueTask> call)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(period, ReminderSchedule.MinPeriod);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(period, ReminderSchedule.MaxPeriod);
            var schedule = new ReminderSchedule { Every = TimeSpan.FromMilliseconds((long)period.TotalMilliseconds) };
            Set(name, _clock.GetUtcNow() + period, call, schedule.ToJson());
        }

        public void Cron(string name, string expression, string timeZone, Func<T, ValueTask> call)
        {
            ArgumentException.ThrowIfNullOrWhiteSpace(expression);
            ArgumentException.ThrowIfNullOrWhiteSpace(timeZone);
            ValidateName(name);
            var now = _clock.GetUtcNow();
            byte[] schedule;
            DateTimeOffset due;
            try
            {
                var cron = CronSchedule.Parse(expression, timeZone);
                due = cron.GetNext(now) ?? throw new FormatException($"No date matches the cron expression \"{expression}\".");
                schedule = new ReminderSchedule { Cron = cron.Text, TimeZone = cron.TimeZone }.ToJson();

                // An activation hook can set a stored reminder again, from an expression in the key's state. A refusal would block that key.
                if (_current.All.GetValueOrDefault(name)?.ParseCall() is not { } stored || !HasSchedule(stored, schedule))
                {
                    cron.ThrowIfAmbiguous();
                }
            }
            catch (FormatException exception)
            {
                throw new ArgumentException($"Invalid schedule for the reminder '{name}'. {exception.Message}", exception);
            }

            Set(name, due, call, schedule);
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

        public override void Restore(ReminderSet reminders)
        {
            lock (_gate)
            {
                _current = reminders;
            }
        }

        public override void CancelAll() => Change(all => all.RemoveAll());

        public override void Set(string name, DateTimeOffset due, StoredCall call)
        {
            var (method, arguments) = ReminderCodec.Write(call);
            var time = DateTimeOffset.FromUnixTimeMilliseconds(due.ToUnixTimeMilliseconds()); // the precision of the databases
            var reminder = new StoredReminder(time, method, ParseArguments(name, arguments))
            {
                Id = _newId?.Invoke(),
                SetIn = _version,
            };
            Change(all => call.Schedule is not null && IsSameRecurrence(all.All.GetValueOrDefault(name), call) ? all : all.Set(name, reminder));
        }

        private void Set(string name, DateTimeOffset due, Func<T, ValueTask> call, byte[]? schedule)
        {
            ValidateName(name);
            var recorded = RecordedCall.Record(call, _maxBytes, contract.Json);
            Set(name, due, new StoredCall(recorded.Method, recorded.Arguments) { Context = AmbientContext.Current, Schedule = schedule });
        }

        /// <summary>
        /// Whether a reminder already has this call and schedule. Code that sets a schedule on each request or activation must not postpone
        /// the next occurrence.
        /// </summary>
        private static bool IsSameRecurrence(StoredReminder? existing, in StoredCall call) => existing?.ParseCall() is { } known
            && known.Method == call.Method
            && DefaultArguments.Remove(known.Arguments).SequenceEqual(DefaultArguments.Remove(call.Arguments))
            && HasSchedule(known, call.Schedule);

        private static bool HasSchedule(in StoredCall stored, byte[]? schedule) =>
            Ascii.EqualsIgnoreCase(stored.Schedule.AsSpan(), schedule.AsSpan()); // release 1.3 stored the zone as it was written

        private static JsonElement ParseArguments(string name, byte[] arguments)
        {
            try
            {
                return JsonElement.Parse(arguments, new JsonDocumentOptions { MaxDepth = StoredCall.MaxReminderDepth });
            }
            catch (JsonException exception)
            {
                throw new ArgumentException(
                    $"The arguments of the reminder '{name}' exceed the maximum JSON depth of {StoredCall.MaxReminderDepth} levels. "
                    + "Keep the data in the state, and pass an ID.",
                    exception);
            }
        }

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

        private static void ValidateName(string name)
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
