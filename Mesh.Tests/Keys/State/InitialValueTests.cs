using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.TypedServices;

namespace Mesh.Tests.Keys;

/// <summary>Members that JSON may leave out, and that begin with something else than the default of their type.</summary>
public sealed class InitialValueTests
{
    [Fact]
    public void AMemberThatBeginsWithAnotherValueComesBack()
    {
        Assert.False(Back(new OnAtFirst { Mail = false }).Mail);
        Assert.Null(Back(new Named { Name = null }).Name);
        Assert.False(Back(new OnByParameter(Mail: false)).Mail);
        Assert.False(Back(new Required { Mail = false }).Mail);
        Assert.Null(Back(new Tagged { Tags = null }).Tags);
        Assert.False(Back(new HasStructure { Switch = new Switch { On = false } }).Switch.On);
        Assert.False(Back(new HasStructure { Switch = default }).Switch.On);
        Assert.Equal(0, Back(new HasField { Count = 0 }).Count);
        Assert.False(Back(new HoldsOthers { Inner = [new() { Mail = false }] }).Inner[0].Mail);
        Assert.Equal(0, Back(new Picky("a") { Count = 0 }).Count);
        Assert.Equal(DayOfWeek.Sunday, Back(new Weekly { Day = DayOfWeek.Sunday }).Day);
    }

    [Fact]
    public void ConditionOnTheType_MembersWithInitialValues_SurviveARoundTrip()
    {
        var cleared = new Sparse { IsInherited = false, Mail = false, Name = null };

        Assert.Equal(cleared, Back(cleared));
        Assert.Equal("""{"mail":false,"name":null,"isInherited":false}""", JsonSerializer.Serialize(cleared, ContractJson.Options));
    }

    [Fact]
    public void ConditionOnTheType_MemberThatIsAlwaysWrittenIsRenamed_IsRefused() => Assert.Throws<JsonException>(
        () => new ValueJson<Sparse>(ContractJson.Options).ReadChecked("""{"post":false,"name":null,"isInherited":false}"""u8.ToArray()));

    [Fact]
    public void ConditionOnTheType_NeverWritten_CountsAsIgnored()
    {
        Assert.Equal(nameof(Unwritten.Cache), HiddenFields.FindIgnored(typeof(Unwritten)));
        Assert.Null(HiddenFields.FindIgnored(typeof(Sparse)));
    }

    [Fact]
    public void IncludedField_ReadOnly_SurvivesARoundTrip()
    {
        var basket = new HasReadOnlyField();
        basket.Add("tea");

        Assert.Equal(1, Back(basket).Count);
        Assert.Equal(1, new ValueJson<HasReadOnlyField>(ContractJson.Options).Read("""{"_lines":["tea"]}"""u8).Count);
    }

    [Fact]
    public void Member_InitiallyItsDefault_IsOmittedAsConfigured() =>
        Assert.Equal("{}", JsonSerializer.Serialize(new OffAtFirst(), ContractJson.Options));

    [Theory]
    [InlineData(typeof(AddsToTags), "AddsToTags.Tags has initial elements")]
    [InlineData(typeof(AddsToAll), "AddsToAll.Tags has initial elements")]
    [InlineData(typeof(AddsToSettings), "AddsToSettings.Inner has an initial value in mail")]
    [InlineData(typeof(HiddenCondition), "HiddenCondition.Count is a field")]
    public void WhatJsonWouldOnlyAddToIsRefused(Type type, string fault) =>
        Assert.StartsWith(fault, Assert.Single(new JsonTypeCheck(ContractJson.Options).FaultsOf(type, "it")), StringComparison.Ordinal);

    [Fact]
    public void PopulatedCollection_InitiallyEmpty_IsAccepted() =>
        Assert.Empty(new JsonTypeCheck(ContractJson.Options).FaultsOf(typeof(AddsToNothing), "it"));

    private static T Back<T>(T value)
    {
        Assert.Empty(new JsonTypeCheck(ContractJson.Options).FaultsOf(typeof(T), "it"));
        return JsonSerializer.Deserialize<T>(JsonSerializer.Serialize(value, ContractJson.Options), ContractJson.Options)!;
    }

    public abstract record SparseBase
    {
        public bool IsInherited { get; init; } = true;
    }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public sealed record Sparse : SparseBase
    {
        public bool Mail { get; init; } = true;

        public string? Name { get; init; } = "anna";

        public int Count { get; init; }
    }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWriting)]
    public sealed record Unwritten([property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] int Count, int Cache);

    public sealed record OnAtFirst
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool Mail { get; init; } = true;
    }

    public sealed record OffAtFirst
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool Mail { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Name { get; init; }
    }

    public sealed record Named
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Name { get; init; } = "nobody";
    }

    public sealed record OnByParameter([property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool Mail = true);

    public sealed record Required
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public required bool Mail { get; init; }
    }

    public sealed record Tagged
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public List<string>? Tags { get; init; } = ["new"];
    }

    public struct Switch
    {
        public Switch()
        {
        }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool On { get; set; } = true;
    }

    public sealed class HasStructure
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public Switch Switch { get; set; } = new();
    }

    public sealed class HasField
    {
#pragma warning disable CA1051 // this is what the test is about
        [JsonInclude]
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int Count = 1;
#pragma warning restore CA1051
    }

    public sealed record HoldsOthers
    {
        public List<OnAtFirst> Inner { get; init; } = [];
    }

    /// <summary>Its constructor refuses what JSON does not mention, so that nobody knows its initial values.</summary>
    public sealed class Picky(string name)
    {
        public string Name { get; } = name ?? throw new ArgumentNullException(nameof(name));

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int Count { get; set; } = name.Length;
    }

    public sealed class Weekly
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public DayOfWeek Day { get; set; } = DayOfWeek.Monday;
    }

    public sealed class AddsToTags
    {
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public List<string> Tags { get; } = ["new"];
    }

    [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
    public sealed class AddsToAll
    {
        public List<string> Tags { get; set; } = ["new"];

        public string Name { get; set; } = "x";

        public int[] Numbers { get; set; } = [1];
    }

    public sealed class AddsToSettings
    {
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public Optional Inner { get; } = new() { Mail = true };
    }

    public sealed class Optional
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool Mail { get; set; }
    }

    public sealed class AddsToNothing
    {
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public List<string> Tags { get; } = [];
    }

    public sealed class HiddenCondition
    {
#pragma warning disable CA1051 // this is what the test is about
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int Count;
#pragma warning restore CA1051
    }

    public sealed class HasReadOnlyField
    {
        [JsonInclude]
        private readonly List<string> _lines = [];

        public int Count => _lines.Count;

        public void Add(string line) => _lines.Add(line);
    }
}
