using System.Collections.Immutable;
using System.Net;
using System.Text;
using System.Text.Json;
using Mesh.FunctionalTests.Hosting;
using Mesh.Tests.Support.People;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.FunctionalTests.Gateway;

/// <summary>A real node with a typed service and one of bytes, started once for all of these tests.</summary>
public sealed class TypedGateway : IAsyncLifetime, IDisposable
{
    private WebApplication _app = null!;

    public HttpClient Http { get; private set; } = null!;

    internal IMesh Mesh => _app.Services.GetRequiredService<IMesh>();

    public async Task InitializeAsync()
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.AddMesh(mesh => mesh
            .ForTest()
            .Set("mesh.gateway.anonymous", "on")
            .AddService<TypedHttpTests.IShelf, TypedHttpTests.ShelfService>(shelf => shelf.MailboxLimit = 8)
            .AddService<IPeople, PeopleService>()
            .AddService<TypedHttpTests.Bytes>("bytes"));
        _app = builder.Build();
        _app.MapMesh();
        await Task.Run(() => _app.StartAsync()).WaitAsync(Patience);
        Http = new HttpClient { BaseAddress = new Uri($"{_app.Urls.Single()}/mesh/") };
        await _app.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync().WaitAsync(Patience);
    }

    public async Task DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    public void Dispose() => Http.Dispose();
}

public sealed class TypedHttpTests(TypedGateway gateway) : IClassFixture<TypedGateway>
{
    private readonly string _key = $"a%2F{Guid.NewGuid()}"; // with a slash in it

    [Fact]
    public async Task AMethodTakesJsonAndGivesJson()
    {
        var (status, added) = await PostAsync("put", """{"item":{"sku":"tea","kind":"Hot"},"count":2}""");

        Assert.Equal(HttpStatusCode.OK, status);
        Assert.Equal("""{"key":"KEY","lines":["2 tea Hot"]}""".Replace("KEY", Uri.UnescapeDataString(_key), StringComparison.Ordinal), added);
        Assert.Equal((HttpStatusCode.NoContent, ""), await PostAsync("clear", ""));
    }

    [Fact]
    public async Task AMethodThatOnlyReadsAnswersToGet()
    {
        await PostAsync("put", """{"item":{"sku":"tea"},"count":2}""");

        Assert.Equal((HttpStatusCode.OK, "[\"2 tea Cold\"]"), await GetAsync("find?skus=tea&skus=cup&limit=3&exact=true"));
        Assert.Equal((HttpStatusCode.OK, "[]"), await GetAsync("find?skus=cup"));
        Assert.Equal((HttpStatusCode.OK, "[\"2 tea Cold\"]"), await PostAsync("find", """{"skus":["tea"]}"""));

        var (missing, unknown) = await GetAsync("burn");
        Assert.Equal((HttpStatusCode.NotFound, "unknown-method"), (missing, CodeOf(unknown)));

        var (status, problem) = await GetAsync("clear");
        Assert.Equal(HttpStatusCode.MethodNotAllowed, status);
        Assert.Equal("method-not-allowed", CodeOf(problem));
    }

    [Theory]
    [InlineData("put", """{"item":{"sku":"tea"},"count":0}""", HttpStatusCode.UnprocessableEntity, "bad-count", "The count is 0; 1 or more is wanted.")]
    [InlineData("put", """{"count":1}""", HttpStatusCode.BadRequest, "bad-arguments", "item is missing.")]
    [InlineData("put", "no JSON", HttpStatusCode.BadRequest, "bad-arguments", "the arguments are not a valid JSON object")]
    [InlineData("burn", "{}", HttpStatusCode.NotFound, "unknown-method", "clear, find, put")]
    public async Task AnErrorHasACodeAndAText(string method, string arguments, HttpStatusCode status, string code, string text)
    {
        var (found, problem) = await PostAsync(method, arguments);

        Assert.Equal((status, code), (found, CodeOf(problem)));
        Assert.Contains(text, JsonElement.Parse(problem).GetProperty("detail").GetString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{}", "the argument person is missing.")]
    [InlineData("""{"person":{}}""", "person.name is missing. It must be a value of type String.")]
    [InlineData("""{"person":{"Name":null}}""", "person.name is null. It must be a value of type String.")]
    [InlineData("""{"person":{"name":"Anna","Name":null}}""", "person.name is null.")] // the serializer takes the last one
    [InlineData("""{"person":{"name":"Anna","N\u0061me":null}}""", "person.name is null.")]
    [InlineData("""{"person":{"name":"Anna"},"Person":{}}""", "person.name is missing.")]
    [InlineData("""{"person":{"name":"Anna","address":{}}}""", "person.address.street is missing.")]
    [InlineData("""{"person":{"name":"Anna"},"payment":{"amount":5,"$type":"card"}}""", "payment.number is missing.")]
    public async Task WhatTheTypeWantsMustBeThere(string arguments, string text)
    {
        using var body = new StringContent(arguments);
        using var response = await gateway.Http.PostAsync("v1/services/people/a/save", body);

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.StartsWith(text, (await response.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("detail").GetString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public async Task ABodyMayHaveAByteOrderMark(string encoding)
    {
        var text = Encoding.GetEncoding(encoding);
        using var body = new ByteArrayContent([.. text.GetPreamble(), .. text.GetBytes("""{"person":{"name":"Änne"}}""")]);
        using var response = await gateway.Http.PostAsync("v1/services/people/a/save", body);

        Assert.Equal("Änne", (await response.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("name").GetString());
    }

    [Fact]
    public async Task WithoutAMethodTheAnswerListsThem()
    {
        using var body = new StringContent("""{"count":1}""");
        using var response = await gateway.Http.PostAsync($"v1/services/shelf/{_key}", body);

        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
        Assert.Contains("clear, find, put", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task AServiceOfBytesHasNoMethods()
    {
        using var response = await gateway.Http.PostAsync("v1/services/bytes/a/b", null);

        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
        Assert.Contains("encode the slash as %2F", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task TheDocumentDescribesEachMethodAndType()
    {
        var document = await gateway.Http.GetFromJsonAsync<JsonElement>("openapi/v1.json");
        var (paths, schemas) = (document.GetProperty("paths"), document.GetProperty("components").GetProperty("schemas"));

        var put = paths.GetProperty("/v1/services/shelf/{key}/put").GetProperty("post");
        var arguments = put.GetProperty("requestBody").GetProperty("content").GetProperty("application/json").GetProperty("schema");
        Assert.Equal("#/components/schemas/Item", arguments.GetProperty("properties").GetProperty("item").GetProperty("$ref").GetString());
        Assert.Equal(["item"], arguments.GetProperty("required").EnumerateArray().Select(name => name.GetString()));
        Assert.Equal(
            "#/components/schemas/Contents",
            put.GetProperty("responses").GetProperty("200").GetProperty("content").GetProperty("application/json").GetProperty("schema").GetProperty("$ref").GetString());
        Assert.Equal(["Cold", "Hot"], schemas.GetProperty("Item").GetProperty("properties").GetProperty("kind").GetProperty("enum").EnumerateArray().Select(kind => kind.GetString()));
        Assert.Equal("string", schemas.GetProperty("Problem").GetProperty("properties").GetProperty("code").GetProperty("type").GetString());

        var find = paths.GetProperty("/v1/services/shelf/{key}/find").GetProperty("get");
        Assert.Equal(["key", "skus", "limit", "exact"], find.GetProperty("parameters").EnumerateArray().Select(parameter => parameter.GetProperty("name").GetString()));
    }

    private static string? CodeOf(string problem) => JsonElement.Parse(problem).GetProperty("code").GetString();

    private async Task<(HttpStatusCode Status, string Body)> PostAsync(string method, string arguments)
    {
        using var body = new StringContent(arguments, Encoding.UTF8, "application/json");
        using var response = await gateway.Http.PostAsync($"v1/services/shelf/{_key}/{method}", body);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    private async Task<(HttpStatusCode Status, string Body)> GetAsync(string method)
    {
        using var response = await gateway.Http.GetAsync($"v1/services/shelf/{_key}/{method}");
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    [MeshService("shelf")]
    internal interface IShelf
    {
        ValueTask<Contents> Put(Item item, int count = 1);

        [ReadOnly]
        ValueTask<ImmutableList<string>> Find(string[] skus, int limit = 10, bool exact = false);

        ValueTask Clear();
    }

    internal enum Kind
    {
        Cold,
        Hot,
    }

    internal sealed record Item(string Sku, Kind Kind = Kind.Cold);

    internal sealed record Contents
    {
        public string Key { get; init; } = "";

        public ImmutableList<string> Lines { get; init; } = [];
    }

    internal sealed class ShelfService(MeshKey key, IState<Contents> state) : IShelf
    {
        public ValueTask<Contents> Put(Item item, int count) => count < 1
            ? throw MeshException.Refused("bad-count", $"The count is {count}; 1 or more is wanted.")
            : new(state.Value = new Contents { Key = key.Value, Lines = state.Value.Lines.Add($"{count} {item.Sku} {item.Kind}") });

        public ValueTask<ImmutableList<string>> Find(string[] skus, int limit, bool exact) =>
            new([.. state.Value.Lines.Where(line => skus.Any(sku => line.Contains(sku, StringComparison.Ordinal))).Take(limit)]);

        public ValueTask Clear()
        {
            state.Clear();
            return default;
        }
    }

    internal sealed class Bytes : IServiceHandler
    {
        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => new(Reply.Empty);
    }
}
