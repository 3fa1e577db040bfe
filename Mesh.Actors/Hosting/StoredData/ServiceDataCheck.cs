using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Hosting;

/// <summary>Finds the stored values of one service that a node would refuse. It uses the node's own rules, and runs no method.</summary>
/// <param name="state">The type of the service's state; null without state.</param>
/// <param name="service">The service's class; null if the service is not typed.</param>
/// <param name="calls">The check for the calls of a typed service.</param>
/// <param name="json">The application's JSON options.</param>
internal sealed class ServiceDataCheck(Type? state, ServiceClass? service, CallCheck? calls, JsonSerializerOptions json)
{
    private readonly IReadOnlyList<CollectionParameter> _collections = service is null ? [] : CollectionParameter.FindAll(service.Parameters);

    /// <summary>For each unknown member, the number of accepted values that have it, among the items that were checked.</summary>
    public SortedDictionary<string, long> UnknownMembers { get; } = new(StringComparer.Ordinal);

    /// <summary>Returns the name of each refused value of an item, with the problem and its remedy.</summary>
    public IEnumerable<(string Value, string Problem)> FindProblems(StoredItem item) =>
        from value in Check(item)
        where value.Problem is not null
        select (value.Name, value.Problem);

    private string? CheckValue(byte[] value, JsonTypeInfo type, string place)
    {
        var comparison = MemberComparison.CompareValue(type, value);
        if (comparison.Rename is { } rename)
        {
            return rename.Describe();
        }

        try
        {
            if (JsonSerializer.Deserialize(value, type) is null)
            {
                return "the stored value is null.";
            }
        }
        catch (Exception exception) when (!LackOfMemory.Caused(exception)) // constructors and converters may throw anything
        {
            return $"{JsonMismatch.Describe(value, type, exception)} Restore the type that wrote the value.";
        }

        CountUnknownMembers(comparison, place);
        return null;
    }

    private void CountUnknownMembers(MemberComparison? comparison, string place)
    {
        foreach (var path in comparison?.UnknownMembers ?? [])
        {
            var member = $"'{path}' in {place}";
            UnknownMembers[member] = UnknownMembers.GetValueOrDefault(member) + 1;
        }
    }

    private IEnumerable<(string Name, string? Problem)> Check(StoredItem item) => item switch
    {
        KeyItem key => [("state", CheckState(key.Stored.State)), .. CheckReminders(key)],
        EntryItem entry => [($"entry '{entry.Entry.Key}' of '{entry.Collection}'", CheckEntry(entry))],
        MessageItem row => [($"message {row.Message.Seq}", CheckCall(item.Key, WorkRow.From(row).Call, RequestKind.Message))],
        _ => [],
    };

    private string? CheckState(byte[]? value) => state is null || value is null
        ? null
        : CheckValue(value, json.GetTypeInfo(state), "the state") ?? StateIndexes.Get(state, json).FindRename(value, usesView: true);

    private string? CheckEntry(EntryItem entry) => _collections.FirstOrDefault(collection => collection.Name == entry.Collection) is { } found
        ? CheckValue(entry.Entry.Value, json.GetTypeInfo(found.ValueType), $"the entries of '{entry.Collection}'")
        : null;

    private IEnumerable<(string Name, string? Problem)> CheckReminders(KeyItem key)
    {
        try
        {
            return ReminderColumn.Parse(key.Stored.Reminders).Reminders.All
                .Select(reminder => ($"reminder '{reminder.Key}'", CheckCall(key.Key, reminder.Value.ParseCall(), RequestKind.Reminder)));
        }
        catch (JsonException exception)
        {
            return [("reminders", exception.Message)];
        }
    }

    /// <summary>Skips Mesh's own calls.</summary>
    private string? CheckCall(DurableKey key, StoredCall? stored, RequestKind kind)
    {
        if (calls is null || stored is not { } call || WorkRow.IsSystemMethod(call.SentMethod))
        {
            return null;
        }

        var isEvent = EventMethod.TopicOf(call.Method) is not null;
        var request = new Request(key.Service, key.Key, Payload: default, TimeSpan.Zero)
        {
            Kind = isEvent ? RequestKind.Event : kind,
            Metadata = RequestMetadata.Create(context: call.Context),
        };
        if (service?.FindCalledMethod(call.Method) is not { } method)
        {
            return calls.RejectUnknownMethod(request, call.Method).Detail;
        }

        if (calls.FindRejection(request, method, formatName: default) is { } rejection)
        {
            return rejection.Detail;
        }

        ReadOnlyMemory<byte> arguments = isEvent ? method.On!.ArgumentsOf(method.Parameters[0], call.Arguments) : call.Arguments;
        if (calls.ReadArguments(request, method, arguments, isJson: true, out rejection) is null)
        {
            return rejection.Detail;
        }

        CountUnknownMembers(ArgumentComparison.Compare(method, arguments), $"the arguments of {method.Name}");
        return null;
    }
}
