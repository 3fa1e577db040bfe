using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
using System.Reflection;
using System.Text.Json.Serialization;

namespace Mesh.TestKit.Tests;

/// <summary>Random objects of any type that state can have, and what they hold as text.</summary>
internal static class RandomValues
{
    private static readonly NullabilityInfoContext Nullability = new();

    public static T Create<T>(int seed) => (T)Create(typeof(T), new Random(seed), depth: 0)!;

    /// <summary>Returns all that an object holds, without a serializer, which may forget the same in both of two objects.</summary>
    public static string Describe(object? value) => value switch
    {
        null => "null",
        string text => $"'{text}'",
        IDictionary entries => $"{{{string.Join(", ", entries.Keys.Cast<object>().Select(key => $"{key}: {Describe(entries[key])}").Order(StringComparer.Ordinal))}}}",
        IEnumerable items when value.GetType().Name.Contains("Set", StringComparison.Ordinal) =>
            $"<{string.Join(", ", items.Cast<object?>().Select(Describe).Order(StringComparer.Ordinal))}>",
        IEnumerable items => $"[{string.Join(", ", items.Cast<object?>().Select(Describe))}]",
        DateTimeOffset time => time.ToString("O", CultureInfo.InvariantCulture),
        IFormattable simple => simple.ToString(null, CultureInfo.InvariantCulture),
        bool flag => $"{flag}",
        _ => $"{value.GetType().Name}({string.Join(", ", PropertiesOf(value.GetType()).Select(one => $"{one.Name}: {Describe(one.GetValue(value))}"))})",
    };

    private static object? Create(Type type, Random random, int depth)
    {
        if (Nullable.GetUnderlyingType(type) is { } underlying)
        {
            return random.Next(3) == 0 ? null : Create(underlying, random, depth);
        }

        if (type.IsValueType && random.Next(3) == 0)
        {
            return Array.CreateInstance(type, 1).GetValue(0); // the default, which attributes may leave out
        }

        return type switch
        {
            _ when type == typeof(string) => random.GetItems("aä\"\\\u0001 \u2028😀<".EnumerateRunes().ToArray(), random.Next(4))
                .Aggregate("", (text, one) => text + one),
            _ when type == typeof(bool) => random.Next(2) == 0,
            _ when type == typeof(int) => random.Next(int.MinValue, int.MaxValue),
            _ when type == typeof(long) => random.NextInt64(long.MinValue, long.MaxValue),
            _ when type == typeof(double) => BitConverter.Int64BitsToDouble(random.NextInt64() & 0x7FEF_FFFF_FFFF_FFFF),
            _ when type == typeof(decimal) => new decimal(random.Next(), random.Next(), random.Next(), random.Next(2) == 0, (byte)random.Next(29)),
            _ when type == typeof(Guid) => NewGuid(random),
            _ when type == typeof(DateTimeOffset) => new DateTimeOffset(random.NextInt64(TimeSpan.TicksPerDay, 3_000_000_000_000_000_000), TimeSpan.FromMinutes(random.Next(-600, 600))),
            _ when type == typeof(TimeSpan) => new TimeSpan(random.NextInt64()),
            _ when type.IsEnum => Enum.GetValues(type).GetValue(random.Next(Enum.GetValues(type).Length)),
            _ when type.IsArray => Fill(type.GetElementType()!, random, depth),
            _ when type.IsGenericType && type.IsAssignableTo(typeof(IEnumerable)) => CreateCollection(type, random, depth),
            _ when type.IsAbstract => Create(random.GetItems(type.GetCustomAttributes<JsonDerivedTypeAttribute>().ToArray(), 1)[0].DerivedType, random, depth),
            _ => CreateObject(type, random, depth),
        };
    }

    private static object CreateObject(Type type, Random random, int depth)
    {
        var constructor = type.GetConstructors().OrderBy(one => one.GetParameters().Length).LastOrDefault();
        var made = constructor is null ? Activator.CreateInstance(type)! : constructor.Invoke(
            [.. constructor.GetParameters().Select(one => Create(one.ParameterType, random, depth + 1))]);
        foreach (var property in PropertiesOf(type))
        {
            var mayBeNull = !property.PropertyType.IsValueType && Nullability.Create(property).WriteState == NullabilityState.Nullable;
            property.SetValue(made, mayBeNull && (depth > 3 || random.Next(3) == 0) ? null : Create(property.PropertyType, random, depth + 1));
        }

        return made;
    }

    private static object CreateCollection(Type type, Random random, int depth)
    {
        var arguments = type.GenericTypeArguments;
        if (arguments.Length == 2)
        {
            var entries = (IDictionary)Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(arguments))!;
            for (var i = depth > 3 ? 0 : random.Next(3); i > 0; i--)
            {
                entries[Create(arguments[0], random, depth + 1)!] = Create(arguments[1], random, depth + 1);
            }

            return entries;
        }

        var items = Fill(arguments[0], random, depth);
        return type.GetGenericTypeDefinition() == typeof(ImmutableList<>)
            ? typeof(ImmutableList).GetMethods().Single(one => one.Name == "CreateRange" && one.GetParameters().Length == 1)
                .MakeGenericMethod(arguments).Invoke(null, [items])!
            : Activator.CreateInstance(type, items)!;
    }

    private static Array Fill(Type element, Random random, int depth)
    {
        var items = Array.CreateInstance(element, depth > 3 ? 0 : random.Next(3));
        for (var i = 0; i < items.Length; i++)
        {
            items.SetValue(Create(element, random, depth + 1), i);
        }

        return items;
    }

    private static Guid NewGuid(Random random)
    {
        var bytes = new byte[16];
        random.NextBytes(bytes);
        return new(bytes);
    }

    private static IEnumerable<PropertyInfo> PropertiesOf(Type type) =>
        type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(one => one.SetMethod is not null && one.GetIndexParameters().Length == 0);
}
