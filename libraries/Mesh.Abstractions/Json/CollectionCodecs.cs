using System.Collections.Immutable;

namespace Mesh.TypedServices;

/// <summary>For a JSON array. It makes the same type of collection as the serializer does.</summary>
internal sealed class ListCodec<TList, TItem>(JsonCodec<TItem> items) : JsonCodec<TList?>
    where TList : IEnumerable<TItem>
{
    public override void Write(JsonScratch output, TList? value)
    {
        if (value is null)
        {
            output.AppendNull();
            return;
        }

        if (!typeof(TList).IsInterface && value.GetType() != typeof(TList))
        {
            output.Fail(); // a derived collection may enumerate in another way than the serializer does
            return;
        }

        var before = '[';
        foreach (var item in value)
        {
            output.Append(before);
            items.Write(output, item);
            before = ',';
        }

        output.Append(before == '[' ? "[]"u8 : "]"u8);
    }

    public override TList? Read(ref JsonCursor input)
    {
        if (!typeof(TList).IsValueType && input.TryTakeNull())
        {
            return default;
        }

        var list = new List<TItem>();
        input.Expect('[');
        if (!input.TryTake(']'))
        {
            do
            {
                list.Add(items.Read(ref input));
            }
            while (input.TryTake(','));
            input.Expect(']');
        }

        return input.HasFailed ? default : (TList)Convert(list);
    }

    private static object Convert(List<TItem> list) =>
        typeof(TList) == typeof(TItem[]) ? list.ToArray()
        : typeof(TList) == typeof(ImmutableArray<TItem>) ? list.ToImmutableArray()
        : typeof(TList) == typeof(ImmutableList<TItem>) ? list.ToImmutableList()
        : list;
}

/// <summary>
/// For a JSON object whose names are the keys of a dictionary. It makes the same type of collection as the serializer does.
/// </summary>
internal sealed class DictionaryCodec<TDictionary, TValue>(StringCodec keys, JsonCodec<TValue> values) : JsonCodec<TDictionary?>
    where TDictionary : class, IEnumerable<KeyValuePair<string, TValue>>
{
    public override void Write(JsonScratch output, TDictionary? value)
    {
        if (value is null)
        {
            output.AppendNull();
            return;
        }

        if (!typeof(TDictionary).IsInterface && value.GetType() != typeof(TDictionary))
        {
            output.Fail(); // a derived collection may enumerate in another way than the serializer does
            return;
        }

        var before = '{';
        foreach (var (key, item) in value)
        {
            output.Append(before);
            keys.Write(output, key ?? throw new ArgumentException("The dictionary contains a null key.", nameof(value)));
            output.Append(':');
            values.Write(output, item);
            before = ',';
        }

        output.Append(before == '{' ? "{}"u8 : "}"u8);
    }

    public override TDictionary? Read(ref JsonCursor input)
    {
        if (input.TryTakeNull())
        {
            return null;
        }

        var entries = new Dictionary<string, TValue>();
        input.Expect('{');
        if (!input.TryTake('}'))
        {
            do
            {
                if (keys.Read(ref input) is not { } key)
                {
                    input.Fail();
                    return null;
                }

                input.Expect(':');
                entries[key] = values.Read(ref input);
            }
            while (input.TryTake(','));
            input.Expect('}');
        }

        return entries as TDictionary ?? (TDictionary)(object)entries.ToImmutableDictionary();
    }
}
