using System.Reflection;
using System.Reflection.Emit;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.Keys;
using Mesh.Tests.Support;
using Mesh.TypedServices;

namespace Mesh.Tests.Abstractions;

/// <summary>Objects whose type the JSON of their base can't name.</summary>
public sealed class DerivedTypeTests
{
    [Theory]
    [InlineData(typeof(Result<int>), "Success<Int32>", "be deserialized as Result<Int32>", "[JsonDerivedType(typeof(Success<>), ")]
    [InlineData(typeof(List<Result<string>>), "Success<String>", "be deserialized as Result<String>")]
    [InlineData(typeof(Note), "Boxed", "be deserialized as Note")]
    public void GenericOnesAreFoundBeforeThereIsData(Type type, params string[] fault) =>
        Mentions.Any(new JsonTypeCheck(ContractJson.Options).FaultsOf(type, "it"), fault);

    [Theory]
    [InlineData(typeof(Pair<int>))] // derived types have other arguments, or constraints that these don't meet
    [InlineData(typeof(Known))]
    [InlineData(typeof(Reply<int>))]
    public void TypeCheck_UnaffectedTypes_ReportsNoFault(Type type) =>
        Assert.Empty(new JsonTypeCheck(ContractJson.Options).FaultsOf(type, "it"));

    [Fact]
    public void DerivedType_FromElsewhere_IsRefusedWhenWritten()
    {
        var fault = Assert.Throws<MeshException>(() => JsonSerializer.Serialize(new List<Exported> { new(), new Elsewhere() }, ContractJson.Options));

        Assert.Equal(("derived-type", Outcome.HandlerFailed), (fault.Code, fault.Outcome));
        Mentions.All(fault.Message, "Elsewhere", "be deserialized as Exported", "[JsonDerivedType(typeof(Elsewhere), \"name\")] to Exported");
    }

    [Fact]
    public void DerivedType_NotListedByItsPolymorphicBase_IsRefusedWhenWritten()
    {
        Assert.StartsWith(
            "Unnamed would be deserialized as Partly",
            Assert.Throws<MeshException>(() => JsonSerializer.Serialize<Partly>(new Unnamed(), ContractJson.Options)).Message,
            StringComparison.Ordinal);
        Assert.Equal("""{"$type":"named"}""", JsonSerializer.Serialize<Known>(new Named(), ContractJson.Options));
    }

    [Theory]
    [InlineData("""{"parts":[{"size":2,"parts":[{"kind":"dot"}],"kind":"box"}],"size":1,"kind":"box"}""")] // as jq -S and PostgreSQL's jsonb sort them
    [InlineData("""{"size":1,"kind":"box","parts":[{"kind":"box","parts":[{"kind":"dot"}],"size":2}]}""")]
    public void TheNameOfATypeMayStandAnywhere(string json)
    {
        var key = StateInMemory<Drawing>.Parse(new("drawing", "a"), Encoding.UTF8.GetBytes($$"""{"shape":{{json}}}"""), static () => true);

        var outer = Assert.IsType<Box>(((IState<Drawing>)key.Begin(isReadOnly: true)).Value.Shape);
        var inner = Assert.IsType<Box>(Assert.Single(outer.Parts));
        Assert.IsType<Dot>(Assert.Single(inner.Parts));
        Assert.Equal((1, 2), (outer.Size, inner.Size));
    }

    [Fact]
    public void AProxyOfALibraryIsWrittenAsWhatItStandsFor()
    {
        var module = AssemblyBuilder.DefineDynamicAssembly(new("proxies"), AssemblyBuilderAccess.Run).DefineDynamicModule("proxies");
        var proxy = Activator.CreateInstance(module.DefineType("Proxy", TypeAttributes.Public, typeof(Exported)).CreateType());

        Assert.Equal("""{"count":0}""", JsonSerializer.Serialize((Exported)proxy!, ContractJson.Options));
    }

    public class Exported
    {
        public int Count { get; set; }
    }

    /// <summary>As if it were in another assembly, where the start does not look.</summary>
    public sealed class Elsewhere : Exported
    {
        public string Name { get; set; } = "x";
    }

    [JsonDerivedType(typeof(Other), "other")]
    public abstract record Partly;

    public sealed record Other : Partly;

    public sealed record Unnamed : Partly;

    public record Result<T>(bool Ok);

    public sealed record Success<T>(T Value) : Result<T>(true);

    [JsonDerivedType(typeof(Answer<>), "answer")]
    public closed record Reply<T>;

    public sealed record Answer<T>(T Value) : Reply<T>;

    public record Note;

    public sealed record Boxed<T>(T Value) : Note;

    public record Pair<T>(T Left);

    public sealed record Texts(string Right) : Pair<string>(Right);

    public sealed record Objects<T>(T Right) : Pair<T>(Right)
        where T : class;

    [JsonDerivedType(typeof(Named), "named")]
    [JsonDerivedType(typeof(Generic<int>), "number")]
    public record Known;

    public sealed record Named : Known;

    public sealed record Generic<T>(T Value) : Known;

    public sealed class Drawing
    {
        public Shape? Shape { get; set; }
    }

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
    [JsonDerivedType(typeof(Box), "box")]
    [JsonDerivedType(typeof(Dot), "dot")]
    public abstract record Shape;

    public sealed record Box(int Size, Shape[] Parts) : Shape;

    public sealed record Dot : Shape;
}
