using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Tests.Keys;

public sealed class MemberComparisonTests
{
    [Theory]
    [InlineData("positional", """{"order":{"id":"a","count":1},"coupon":"x","$trace":"00"}""")]
    [InlineData("positional", """{"ORDER":{"Count":1,"Id":"a"},"coupon":"x"}""")]
    [InlineData("positional", """{"order":{"id":"a"}}""")]
    [InlineData("positional", """{"order":{"id":"a","count":1,"removed":2},"coupon":"x","removed":3}""")]
    [InlineData("positional", """{"order":{"id":"a","count":1},"voucher":null}""")]
    [InlineData("positional", """{"order":{"id":"a","count":1},"removed":3}""")]
    [InlineData("positional", "[1]")]
    [InlineData("positional", "{")]
    [InlineData("defaults", """{"order":{"id":"a","removed":"x"},"removed":3}""")]
    [InlineData("settable", """{"order":{"formerTotal":2}}""")]
    [InlineData("settable", """{"order":{"total":2,"removed":"x"}}""")]
    [InlineData("extensible", """{"order":{"amount":2}}""")]
    [InlineData("polymorphic", """{"shape":{"kind":"circle"}}""")]
    public void CompareArguments_NoValueIsLostToARename_ReportsNoRename(string method, string json) =>
        Assert.False(Compare(method, json) is { HasRenamedMembers: true });

    [Theory]
    [InlineData("positional", """{"order":{"id":"a","amount":"many"},"coupon":"x"}""", "order.count", "order.amount")]
    [InlineData("positional", """{"order":{"id":"a","count":1},"voucher":"x"}""", "coupon", "voucher")]
    [InlineData("positional", """{"id":"a","coupon":"x"}""", "order", "id")]
    [InlineData("settable", """{"order":{"amount":2}}""", "order.total, order.note", "order.amount")]
    [InlineData("defaults", """{"order":{"id":"a","amount":2}}""", "order.count", "order.amount")]
    [InlineData("nested", """{"orders":{"a":[{"id":"a","n":1},{"id":"b","n":2}]}}""", "orders[][].count", "orders[][].n")]
    [InlineData("polymorphic", """{"shape":{"kind":"circle","r":2}}""", "shape.radius", "shape.r")]
    public void CompareArguments_MemberRenamed_NamesBothMembers(string method, string json, string missing, string unknown)
    {
        var comparison = Compare(method, json)!;

        Assert.True(comparison.HasRenamedMembers);
        Assert.Equal($"Missing: {missing}. Unknown: {unknown}.", comparison.ToString());
    }

    private static MemberComparison? Compare(string method, string json) =>
        ArgumentComparison.Compare(ServiceContract.Of(typeof(IOrders)).Contract!.Find(method)!, Encoding.UTF8.GetBytes(json));

    [MeshService("orders")]
    public interface IOrders
    {
        ValueTask Positional(Order order, string? coupon);

        ValueTask Defaults(DefaultOrder order, string? coupon = null);

        ValueTask Settable(SettableOrder order);

        ValueTask Extensible(ExtensibleOrder order);

        ValueTask Nested(Dictionary<string, List<Order>> orders);

        ValueTask Polymorphic(Shape shape);
    }

    public sealed record Order(string Id, int Count);

    public sealed record DefaultOrder(string Id, int Count = 1);

    public sealed record SettableOrder
    {
        public long Total { get; init; }

        public string Text => $"{Total}";

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Note { get; init; }

        [JsonInclude]
        internal long FormerTotal { init => Total = value; }
    }

    public sealed record ExtensibleOrder
    {
        public long Total { get; init; }

        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Others { get; init; }
    }

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
    [JsonDerivedType(typeof(Circle), "circle")]
    public abstract record Shape;

    public sealed record Circle(int Radius) : Shape;
}
