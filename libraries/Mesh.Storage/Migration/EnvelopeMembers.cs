using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Mesh.Storage.Migration;

/// <summary>The members of a <see cref="StoredMessage.Envelope"/> that is being converted. Their values keep their bytes.</summary>
internal sealed class EnvelopeMembers
{
    /// <summary>Limits the deletion of a key in Mesh 1.x to a job that is due later. <see cref="LegacyKeyRules"/> removes this member.</summary>
    public const string DueAfter = "dueAfter";

    private static readonly string[] Order =
    [
        "context", "schedule", "replyTo", "checks", "due", "reminder", "parent", "own", "sentAs", "deletedIn", DueAfter, "keeps", "cancels",
        "tracestate", "trace",
    ];

    private readonly byte[]?[] _values = new byte[Order.Length][];

    public static EnvelopeMembers Of(StoredMessage row)
    {
        var members = new EnvelopeMembers();
        if (row.Envelope is not null)
        {
            foreach (var member in JsonElement.Parse(row.Envelope, new() { MaxDepth = int.MaxValue }).EnumerateObject())
            {
                members.Set(member.Name, JsonMarshal.GetRawUtf8Value(member.Value).ToArray());
            }
        }

        return members;
    }

    public bool Has(string name) => Find(name) is not null;

    public byte[]? Find(string name) => _values[Array.IndexOf(Order, name)];

    /// <summary>Returns the default value if the member is missing, or if somebody has edited it.</summary>
    public T? Find<T>(string name)
    {
        try
        {
            return Find(name) is { } json ? JsonSerializer.Deserialize<T>(json) : default;
        }
        catch (JsonException)
        {
            return default;
        }
    }

    /// <summary>Sets a member to JSON. Null removes the member.</summary>
    public EnvelopeMembers Set(string name, byte[]? json)
    {
        _values[Array.IndexOf(Order, name)] = json;
        return this;
    }

    public EnvelopeMembers Set<T>(string name, T value) => Set(name, JsonSerializer.SerializeToUtf8Bytes(value));

    /// <summary>Returns null if there is no member.</summary>
    public byte[]? ToJson()
    {
        var json = new ArrayBufferWriter<byte>();
        for (var index = 0; index < Order.Length; index++)
        {
            if (_values[index] is { } value)
            {
                json.Write(json.WrittenCount == 0 ? "{\""u8 : ",\""u8);
                Encoding.ASCII.GetBytes(Order[index], json);
                json.Write("\":"u8);
                json.Write(value);
            }
        }

        return json.WrittenCount == 0 ? null : [.. json.WrittenSpan, (byte)'}'];
    }
}
