using System.Linq.Expressions;
using System.Reflection;
using System.Text;
using System.Text.Json.Serialization.Metadata;
using static System.Linq.Expressions.Expression;

namespace Mesh.TypedServices;

/// <summary>A property of an object, as JSON has it.</summary>
internal sealed record CodecMember(JsonPropertyInfo Json, PropertyInfo Property, JsonCodec Codec);

/// <summary>For a record, class or struct: compiles one method that writes its members in a row, and one that reads them.</summary>
internal sealed class ObjectCodec<T> : JsonCodec<T?>
{
    private readonly Action<JsonScratch, T> _write;
    private readonly Reader _read;

    /// <param name="constructor">The one that the serializer uses; null for a struct that begins as its default.</param>
    /// <param name="members">At least one, in the order of the JSON.</param>
    public ObjectCodec(ConstructorInfo? constructor, CodecMember[] members)
    {
        var names = members
            .Select((member, at) => Constant(Encoding.ASCII.GetBytes($"{(at == 0 ? '{' : ',')}\"{member.Json.Name}\":")))
            .ToArray();
        _write = CompileWriter(members, names);
        _read = CompileReader(constructor, members, names);
    }

    private delegate T? Reader(ref JsonCursor input);

    public override void Write(JsonScratch output, T? value)
    {
        if (value is null)
        {
            output.AppendNull();
        }
        else if (value.GetType() != typeof(T))
        {
            output.Fail(); // see DerivedTypes
        }
        else
        {
            _write(output, value);
            output.Append('}');
        }
    }

    public override T? Read(ref JsonCursor input) => !typeof(T).IsValueType && input.TryTakeNull() ? default : _read(ref input);

    private static Action<JsonScratch, T> CompileWriter(CodecMember[] members, ConstantExpression[] names)
    {
        var (output, value) = (Parameter(typeof(JsonScratch)), Parameter(typeof(T)));
        var append = typeof(JsonScratch).GetMethod(nameof(JsonScratch.Append), [typeof(byte[])])!;
        var steps = members.SelectMany((member, at) => new[]
        {
            Call(output, append, names[at]),
            CallCodec(member, nameof(Write), output, Property(value, member.Property)),
        });
        return Lambda<Action<JsonScratch, T>>(Block(steps), output, value).Compile();
    }

    /// <summary>Reads all members first: no code of the type runs with values that are none.</summary>
    private static Reader CompileReader(ConstructorInfo? constructor, CodecMember[] members, ConstantExpression[] names)
    {
        var input = Parameter(typeof(JsonCursor).MakeByRefType());
        var expect = typeof(JsonCursor).GetMethod(nameof(JsonCursor.Expect), [typeof(byte[])])!;
        var read = members.Select(member => (member.Json, member.Property, Value: Variable(member.Property.PropertyType))).ToArray();
        var arguments = read.Where(one => one.Json.AssociatedParameter is not null).OrderBy(one => one.Json.AssociatedParameter!.Position);
        var created = MemberInit(
            constructor is null ? New(typeof(T)) : New(constructor, arguments.Select(one => one.Value)),
            read.Where(one => one.Json is { AssociatedParameter: null, Set: not null }).Select(one => Bind(one.Property, one.Value)));
        Expression[] steps =
        [
            .. members.SelectMany((member, at) => new Expression[]
            {
                Call(input, expect, names[at]),
                Assign(read[at].Value, CallCodec(member, nameof(Read), input)),
            }),
            Call(input, typeof(JsonCursor).GetMethod(nameof(JsonCursor.Expect), [typeof(char)])!, Constant('}')),
            Condition(Property(input, nameof(JsonCursor.HasFailed)), Default(typeof(T)), created),
        ];
        return Lambda<Reader>(Block(read.Select(one => one.Value), steps), input).Compile();
    }

    private static MethodCallExpression CallCodec(CodecMember member, string method, params Expression[] arguments) =>
        Call(Constant(member.Codec), member.Codec.GetType().GetMethod(method)!, arguments);
}
