using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Mesh.Tests.Support.People;

[Flags]
internal enum Rights
{
    Read = 1,
    Write = 2,
}

/// <summary>A contract whose JSON has everything that clients in other languages stumble over.</summary>
[MeshService("people")]
internal interface IPeople
{
    [ReadOnly]
    ValueTask<Person?> Find();

    [ReadOnly]
    ValueTask<Person> Show();

    [ReadOnly]
    ValueTask<ImmutableArray<string?>> Notes();

    [ReadOnly]
    ValueTask<double?> Rate();

    ValueTask<Person> Save(Person person, Payment? payment = null);
}

internal sealed record Address(string Street);

internal sealed record Person(
    string Name,
    Address? Address = null,
    Rights Rights = Rights.Read,
    [property: JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)] long Number = 0,
    [property: JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)] double Rate = 0)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Nick { get; init; }
}

[JsonDerivedType(typeof(Card), "card")]
[JsonDerivedType(typeof(Cash), "cash")]
internal abstract record Payment(decimal Amount);

internal sealed record Card(decimal Amount, string Number) : Payment(Amount);

internal sealed record Cash(decimal Amount) : Payment(Amount);

/// <summary>Knows nobody but for the person that it gets.</summary>
internal sealed class PeopleService : IPeople
{
    public ValueTask<Person?> Find() => new((Person?)null);

    public ValueTask<Person> Show() => new(new Person("Anna"));

    public ValueTask<ImmutableArray<string?>> Notes() => new(["tea", null]);

    public ValueTask<double?> Rate() => new((double?)null);

    public ValueTask<Person> Save(Person person, Payment? payment) => new(person);
}
