module shop {
  uses shop.Till;

  provides shop.Till with
      shop.Till.Cash;
}
