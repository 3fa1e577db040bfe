using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Mesh.Gateway.Documentation;
using Mesh.Tests.Support.People;
using Mesh.TypedServices;
using Microsoft.OpenApi;

namespace Mesh.Tests.Gateway;

/// <summary>What <c>/openapi/v1.json</c> says of the types of a contract, beside what the serializer writes of them.</summary>
public sealed class ContractDocumentTests
{
    private static readonly Task<JsonNode> Document = WriteAsync(typeof(IPeople));
    private static readonly Task<JsonNode> Shapes = WriteAsync(typeof(IShapes));

    [Theory]
    [InlineData("find", """{"oneOf":[{"$ref":"#/components/schemas/Person"},{"type":"null"}]}""")]
    [InlineData("show", """{"$ref":"#/components/schemas/Person"}""")]
    [InlineData("notes", """{"type":"array","items":{"type":["null","string"]}}""")]
    [InlineData("rate", """{"type":["null","number"],"format":"double"}""")]
    public async Task AResultIsNullOnlyWhereTheContractSaysSo(string method, string schema) => Equal(
        schema, (await Document)["paths"]![$"/v1/services/people/{{key}}/{method}"]!["get"]!["responses"]!["200"]!["content"]!["application/json"]!["schema"]);

    [Theory]
    [InlineData("Person", """["name","address","rights","number","rate"]""")] // a null is written, too
    [InlineData("PersonInput", """["name"]""")]
    [InlineData("Address", """["street"]""")]
    [InlineData("Card", """["$type","number","amount"]""")]
    public async Task WhatMayBeLeftOutIsNotRequired(string name, string required) => Equal(required, (await SchemaAsync(name))["required"]);

    [Theory]
    [InlineData("name", """{"type":"string"}""")]
    [InlineData("address", """{"oneOf":[{"$ref":"#/components/schemas/Address"},{"type":"null"}]}""")]
    // flags without a name for 0 have a number there
    [InlineData("rights", """{"type":["number","string"],"description":"A comma-separated list of any of these values: Read, Write"}""")]
    [InlineData("number", """{"type":"string","format":"int64"}""")]
    [InlineData("rate", """{"oneOf":[{"type":"number","format":"double"},{"enum":["NaN","Infinity","-Infinity"],"type":"string"}]}""")]
    [InlineData("nick", """{"type":["null","string"]}""")]
    public async Task AMemberIsDescribedAsItIsWritten(string member, string schema) =>
        Equal(schema, (await SchemaAsync("Person"))["properties"]![member]);

    [Fact]
    public void TheSerializerWritesThat() => Assert.Equal(
        """{"name":"Anna","address":null,"rights":"Read, Write","number":"9007199254740993","rate":"NaN"}""",
        JsonSerializer.Serialize(new Person("Anna", null, Rights.Read | Rights.Write, 9_007_199_254_740_993, double.NaN), ContractJson.Options));

    [Fact]
    public async Task TheNameOfATypeComesFirst() => Assert.Equal(
        ["$type", "number", "amount"], (await SchemaAsync("Card"))["properties"]!.AsObject().Select(member => member.Key));

    [Theory]
    [InlineData("Tree", """{"type":"object","additionalProperties":{"$ref":"#/components/schemas/Tree"}}""")] // without a name it would have no end
    [InlineData("Circle", """{"required":["$type","radius"],"type":"object","properties":{"$type":{"enum":[1],"type":"integer"},"radius":{"type":"integer","format":"int32"}}}""")]
    [InlineData("Shape", """{"oneOf":[{"type":"object","not":{"required":["$type"]}},{"$ref":"#/components/schemas/Circle"}]}""")] // a shape that is no circle has no $type
    [InlineData("Tally", """{"required":["label"],"type":"object","properties":{"count":{"type":"integer","format":"int32"},"label":{}}}""")] // a count of 0 is omitted
    public async Task OddTypesAreDescribedAsTheyAreWritten(string name, string schema) =>
        Equal(schema, (await Shapes)["components"]!["schemas"]![name]);

    [Fact]
    public async Task OneOf_ConcreteBaseType_EachValueMatchesExactlyOneBranch()
    {
        var schemas = (await Shapes)["components"]!["schemas"]!;

        int[] matches =
        [
            CountMatchingBranches(schemas, new Shape()),
            CountMatchingBranches<Shape>(schemas, new Circle()),
            CountMatchingBranches(schemas, new Pen()),
            CountMatchingBranches<Pen>(schemas, new Marker()),
        ];

        Assert.Equal([1, 1, 1, 1], matches);
    }

    [Fact]
    public async Task ATypeThatOnlyArgumentsHaveIsDescribedOnceAndAsTheyMaySendIt()
    {
        var schemas = (await Shapes)["components"]!["schemas"]!.AsObject();

        Equal("""["color"]""", schemas["Brush"]!["required"]);
        Assert.DoesNotContain("BrushInput", schemas.Select(schema => schema.Key));
    }

    [Fact]
    public async Task ATypeWithinAGenericOneHasAName() =>
        Assert.NotNull((await WriteAsync(typeof(IPages)))["components"]!["schemas"]!["EntryOfArrayOfInt32"]);

    [Fact]
    public async Task AStreamTakesWhatNextSays() => Assert.Equal(
        ["key", "from", "$next"],
        (await Shapes)["paths"]!["/v1/services/shapes/{key}/count"]!["get"]!["parameters"]!.AsArray().Select(one => (string?)one!["name"]));

    private static async Task<JsonNode> SchemaAsync(string name) => (await Document)["components"]!["schemas"]![name]!;

    private static int CountMatchingBranches<T>(JsonNode schemas, T value)
    {
        var json = JsonSerializer.SerializeToNode(value, ContractJson.Options)!.AsObject();
        return schemas[typeof(T).Name]!["oneOf"]!.AsArray().Count(branch => Matches(branch!));

        // Evaluates the keywords that distinguish the branches.
        bool Matches(JsonNode schema)
        {
            if (schema["$ref"] is { } reference)
            {
                return Matches(schemas[((string)reference!).Split('/')[^1]]!);
            }

            var hasRequired = schema["required"]?.AsArray().All(name => json.ContainsKey((string)name!)) ?? true;
            return hasRequired && (schema["not"] is not { } excluded || !Matches(excluded));
        }
    }

    private static void Equal(string wanted, JsonNode? found) =>
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(wanted), found), found?.ToJsonString(ContractJson.Options));

    private static async Task<JsonNode> WriteAsync(Type type)
    {
        var document = new OpenApiDocument { Info = new() { Title = "test", Version = "1" }, Paths = [] };
        var contract = ServiceContract.Of(type).Contract!;
        ContractDocument.AddTo(document, [contract], new ContractSchemas(document, contract.Json), new OpenApiSchema());
        return JsonNode.Parse(await document.SerializeAsJsonAsync(OpenApiSpecVersion.OpenApi3_1))!;
    }

    [MeshService("shapes")]
    private interface IShapes
    {
        ValueTask<Shape> Draw();

        ValueTask<Pen> Choose();

        ValueTask<List<Tree>> Grow();

        ValueTask<Tally> Sum();

        ValueTask Paint(Brush brush);

        ValueTask Wash(Brush brush);

        [ReadOnly]
        IAsyncEnumerable<int> Count(int from);
    }

    [MeshService("pages")]
    private interface IPages
    {
        ValueTask<Page<int[]>.Entry> First();
    }

    private sealed record Brush(string Color, int Width = 1);

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    private sealed record Tally(int Count)
    {
        public NumberOrText Label => Count > 9 ? new("many") : new(Count);
    }

    private union NumberOrText(int, string);

    private static class Page<T>
    {
        public sealed record Entry(T Value);
    }

    [JsonDerivedType(typeof(Circle), 1)]
    private class Shape;

    private sealed class Circle : Shape
    {
        public int Radius { get; set; }
    }

    [JsonDerivedType(typeof(Pen))] // listed, but without a discriminator
    [JsonDerivedType(typeof(Marker), "marker")]
    private class Pen
    {
        public int Width { get; set; }
    }

    private sealed class Marker : Pen;

    private sealed class Tree : Dictionary<string, Tree>;
}
