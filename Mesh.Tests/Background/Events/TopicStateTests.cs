using System.Text;
using System.Text.Json;
using Mesh.Background;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Tests.Background;

public sealed class TopicStateTests
{
    private readonly Dictionary<TopicKey, TopicState> _pages = [];
    private readonly TopicKey _topic = new("news", "a/b~c");

    [Theory]
    [InlineData(1, 200)]
    [InlineData(2, 5_000)]
    public void Subscribers_RandomChanges_AreEachInOnePageOfBoundedSize(int seed, int keys)
    {
        var (random, wanted) = (new Random(seed), new HashSet<string>());
        for (var step = 0; step < 3 * keys; step++)
        {
            var (subscriber, subscribes) = ($"reader/{random.Next(keys)}", random.Next(4) > 0);
            _ = subscribes ? wanted.Add(subscriber) : wanted.Remove(subscriber);
            for (TopicKey? at = _topic; at is { } key;)
            {
                var page = _pages.GetValueOrDefault(key, new());
                (_pages[key], var digit) =
                    subscribes ? page.Subscribe(subscriber, key.Page.Length) : page.Unsubscribe(subscriber, key.Page.Length);
                at = digit is { } next ? key.Next(next) : null;
            }
        }

        Assert.Equal(wanted.Order(StringComparer.Ordinal), Reached(_topic).Order(StringComparer.Ordinal));
        Assert.InRange(_pages.Values.Max(page => page.Subscribers.Count), 1, TopicState.PageSize);
        Assert.All(_pages.Keys, key => Assert.Equal(key, TopicKey.Parse(key.ToString())));
    }

    [Fact]
    public void TheStoredFormatStays()
    {
        const string Stored = """{"since":7,"number":2,"subscribers":["reader/anna"],"pages":1}""";

        var state = JsonSerializer.Deserialize<TopicState>(Stored, ContractJson.Options)!;

        Assert.Equal(Stored, JsonSerializer.Serialize(state, ContractJson.Options));
        Assert.Equal("7 14 2 12", string.Join(' ', Enumerable.Range(0, 4).Select(depth => state.Subscribe("reader/ben", depth).PassTo)));
    }

    [Theory]
    [InlineData("subscribers")]
    [InlineData("news/")]
    [InlineData("News/anna")]
    [InlineData("news~g/anna")]
    [InlineData("news~1~2/anna")]
    [InlineData("news~00000000000000000/anna")]
    public void WhatIsNoKeyOfATopicIsNotReadAsOne(string key) => Assert.Null(TopicKey.Parse(key));

    [Fact]
    public void AMessageIsReadWhateverTheOrderOfItsMembers()
    {
        var read = TopicMessage.Read("""{ "value" : {"key":[1, "}"]}, "$trace":"x", "number":3, "key":"ä\"" }"""u8.ToArray())!.Value;

        Assert.Equal("""{"key":"ä\"","number":3,"value":{"key":[1, "}"]}}""", Encoding.UTF8.GetString(read.ToJson()));
    }

    [Fact]
    public void Message_OfARestrictedEvent_StoresTheMarkAsAMember()
    {
        var stored = new TopicMessage { Value = RestrictedEvent.Mark("0123abcd"u8, "{}"u8) }.ToJson();

        Assert.Equal("""{"restricted":"0123abcd","value":{}}""", Encoding.UTF8.GetString(stored));
        Assert.Equal("#0123abcd\n{}", Encoding.UTF8.GetString(TopicMessage.Read(stored)!.Value.Value.Span));
    }

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("""{"number":"1"}""")]
    [InlineData("""{"number":1.5}""")]
    [InlineData("""{"key":1}""")]
    [InlineData("""{"value":{""")]
    public void WhatIsNoMessageIsNotReadAsOne(string json) => Assert.Null(TopicMessage.Read(Encoding.UTF8.GetBytes(json)));

    private IEnumerable<string> Reached(TopicKey key) =>
        _pages[key].Subscribers.Concat(_pages[key].NextPages().SelectMany(digit => Reached(key.Next(digit))));
}
